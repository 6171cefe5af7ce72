/** General HTTP types that are independent of S3: raw request targets, ranges, preconditions and dates. */
@NullMarked
package flare.http;

import org.jspecify.annotations.NullMarked;
