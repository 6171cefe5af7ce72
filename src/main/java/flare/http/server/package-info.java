/** The HTTP server behind every port: connection limits, request validation, timeouts and graceful shutdown. */
@NullMarked
package flare.http.server;

import org.jspecify.annotations.NullMarked;
