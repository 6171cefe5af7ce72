/** Generates S3 requests that make the JVM of a new server compile the request path before real clients need it. */
@NullMarked
package flare.warmup;

import org.jspecify.annotations.NullMarked;
