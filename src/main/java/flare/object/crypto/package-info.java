/** Object encryption with JDK cryptography: key wrapping, and AES-GCM in frames that can be decrypted individually. */
@NullMarked
package flare.object.crypto;

import org.jspecify.annotations.NullMarked;
