/** The admin calls for users, groups, policies and access keys. */
@NullMarked
package flare.admin.identity;

import org.jspecify.annotations.NullMarked;
