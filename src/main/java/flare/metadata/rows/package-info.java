/** The rows of the state machine and their keys. This is the only metadata package that uses RocksDB. */
@NullMarked
package flare.metadata.rows;

import org.jspecify.annotations.NullMarked;
