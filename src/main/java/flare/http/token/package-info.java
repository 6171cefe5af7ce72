/** Authentication between nodes: the cluster secret and the tokens that it signs. */
@NullMarked
package flare.http.token;

import org.jspecify.annotations.NullMarked;
