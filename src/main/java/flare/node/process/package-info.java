/** Support for starting and stopping a process, whatever its roles: JVM setup, addresses, waiting and shutdown order. */
@NullMarked
package flare.node.process;

import org.jspecify.annotations.NullMarked;
