/**
 * The service interfaces for objects, multipart uploads and buckets, which the S3 and admin APIs call. The
 * {@code service} subpackage implements them on top of the {@code write} and {@code read} subpackages. {@code write}
 * and {@code read} do not depend on each other, and both use {@code common} and {@code crypto}.
 */
@NullMarked
package flare.object;

import org.jspecify.annotations.NullMarked;
