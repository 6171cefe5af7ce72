/** Encryption of objects: keys that wrap keys, and bytes in pieces that are opened one by one. JDK cryptography only. */
@NullMarked
package flare.object.crypto;

import org.jspecify.annotations.NullMarked;
