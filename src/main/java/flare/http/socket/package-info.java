/** A port's sockets as streams of bytes, without an actor between a stream and its socket. */
@NullMarked
package flare.http.socket;

import org.jspecify.annotations.NullMarked;
