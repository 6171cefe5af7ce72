/** The service interfaces for objects, multipart uploads, buckets and users, which the S3 and admin APIs call. */
@NullMarked
package flare.object;

import org.jspecify.annotations.NullMarked;
