/** Memory budgets, which bound the heap that requests may hold. */
@NullMarked
package flare.memory;

import org.jspecify.annotations.NullMarked;
