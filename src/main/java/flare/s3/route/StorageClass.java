package flare.s3.route;

import flare.model.ObjectAttributes;

/** The storage class of an object. It is stored with the object's headers and has no effect on how data is stored. */
public final class StorageClass {

    /** The default class. It is neither stored nor returned in a header. */
    public static final String STANDARD = "STANDARD";

    private StorageClass() {}

    public static String of(ObjectAttributes attributes) {
        return attributes.headers().getOrDefault(HeaderList.STORAGE_CLASS, STANDARD);
    }
}
