/**
 * The S3 endpoint: routes, authenticates, authorizes and handles each request, and records the result. Each
 * subpackage depends only on later ones in this list: op, authz, authn, wire, route. Start at {@code S3Endpoint}.
 */
@NullMarked
package flare.s3;

import org.jspecify.annotations.NullMarked;
