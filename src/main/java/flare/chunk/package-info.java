/** Stream stages and checksums for object data: the chunker, digests and block verification. */
@NullMarked
package flare.chunk;

import org.jspecify.annotations.NullMarked;
