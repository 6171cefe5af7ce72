/** LDAP and Active Directory: logins, searches, and the users that directory entries map to. */
@NullMarked
package flare.auth.ldap;

import org.jspecify.annotations.NullMarked;
