/** Classes that the write and read paths share: dependencies, bucket cache, admission control, keys and metrics. */
@NullMarked
package flare.object.common;

import org.jspecify.annotations.NullMarked;
