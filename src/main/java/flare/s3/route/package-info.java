/** The S3 route table: maps requests to operations, and defines the headers and parameters that each one accepts. */
@NullMarked
package flare.s3.route;

import org.jspecify.annotations.NullMarked;
