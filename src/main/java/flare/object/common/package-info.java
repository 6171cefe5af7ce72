/** What both paths work with: their surroundings, ids of buckets, memory for downloads, figures, failures. */
@NullMarked
package flare.object.common;

import org.jspecify.annotations.NullMarked;
