/** The prefixes of a bucket whose usage is counted, and their quotas. */
@NullMarked
package flare.model.prefix;

import org.jspecify.annotations.NullMarked;
