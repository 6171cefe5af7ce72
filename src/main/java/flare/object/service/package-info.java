/** Implementations of the object, multipart, bucket and user services, on top of the two paths and the metadata. */
@NullMarked
package flare.object.service;

import org.jspecify.annotations.NullMarked;
