/**
 * Implements the object, multipart, bucket and user services on top of the write path, the read path and the metadata
 * store.
 */
@NullMarked
package flare.object.service;

import org.jspecify.annotations.NullMarked;
