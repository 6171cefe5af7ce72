/** The S3 endpoint: routes, authenticates, authorizes and handles each request, and records the result. */
@NullMarked
package flare.s3;

import org.jspecify.annotations.NullMarked;
