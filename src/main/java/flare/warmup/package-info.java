/** Requests like those of S3 clients, with which a new server has the JVM compile what real ones will need. */
@NullMarked
package flare.warmup;

import org.jspecify.annotations.NullMarked;
