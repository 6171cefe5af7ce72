/** Authentication: identifies the principal from the signature of a request or a POST form. */
@NullMarked
package flare.s3.authn;

import org.jspecify.annotations.NullMarked;
