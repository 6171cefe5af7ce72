/** The checks of {@code flare doctor}, which find problems before users notice them and suggest a remedy. */
@NullMarked
package flare.admin.doctor;

import org.jspecify.annotations.NullMarked;
