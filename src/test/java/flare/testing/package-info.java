/** Utilities shared by the tests of several packages. */
@NullMarked
package flare.testing;

import org.jspecify.annotations.NullMarked;
