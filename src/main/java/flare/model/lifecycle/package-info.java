/** Lifecycle rules of a bucket, and the times at which they apply. */
@NullMarked
package flare.model.lifecycle;

import org.jspecify.annotations.NullMarked;
