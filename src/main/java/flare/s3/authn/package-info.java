/** Authentication: who asks, by the signature of a request or of a form. */
@NullMarked
package flare.s3.authn;

import org.jspecify.annotations.NullMarked;
