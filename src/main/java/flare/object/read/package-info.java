/** The read path: streams verified bytes from any good copy, with failover and hedging. Start at {@code ReadPath}. */
@NullMarked
package flare.object.read;

import org.jspecify.annotations.NullMarked;
