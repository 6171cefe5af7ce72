/** Authorisation: whether who asks may, by policies and ACLs. */
@NullMarked
package flare.s3.authz;

import org.jspecify.annotations.NullMarked;
