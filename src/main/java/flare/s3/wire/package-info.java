/** The S3 wire format: request headers and bodies, checksums, XML documents and error responses. */
@NullMarked
package flare.s3.wire;

import org.jspecify.annotations.NullMarked;
