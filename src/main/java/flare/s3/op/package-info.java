/** The S3 operations. Each handler validates its request, calls {@code flare.object} and renders the response. */
@NullMarked
package flare.s3.op;

import org.jspecify.annotations.NullMarked;
