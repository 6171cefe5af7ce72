/** The settings of an LDAP directory, and the syntax of their names and filters. */
@NullMarked
package flare.config.ldap;

import org.jspecify.annotations.NullMarked;
