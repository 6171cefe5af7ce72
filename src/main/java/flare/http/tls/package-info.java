/** Loading and reloading of certificates and keys, and the TLS stage of a connection. */
@NullMarked
package flare.http.tls;

import org.jspecify.annotations.NullMarked;
