/** Sockets as byte streams. Replaces Pekko's TCP stage, which puts an actor between stream and socket. */
@NullMarked
package flare.http.socket;

import org.jspecify.annotations.NullMarked;
