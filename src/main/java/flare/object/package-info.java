/**
 * The service interfaces for objects, multipart uploads and buckets, which the S3 and admin APIs call. The subpackage
 * service implements them with write and read, which do not depend on each other and share common and crypto.
 */
@NullMarked
package flare.object;

import org.jspecify.annotations.NullMarked;
