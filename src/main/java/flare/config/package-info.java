/** Typed, validated settings. No other package reads HOCON. */
@NullMarked
package flare.config;

import org.jspecify.annotations.NullMarked;
