package flare.model.lifecycle;

import flare.model.ObjectAttributes;
import java.util.List;

/** The S3 storage classes. An object's class is stored with its headers. */
public final class StorageClasses {

    public static final String HEADER = "x-amz-storage-class";

    /** The default class. It is neither stored nor returned in a header. */
    public static final String STANDARD = "STANDARD";

    /** The classes that belong on hard disks, in the order in which S3 allows transitions. */
    public static final List<String> COLD =
            List.of("STANDARD_IA", "INTELLIGENT_TIERING", "ONEZONE_IA", "GLACIER_IR", "GLACIER", "DEEP_ARCHIVE");

    private StorageClasses() {}

    public static String of(ObjectAttributes attributes) {
        return attributes.headers().getOrDefault(HEADER, STANDARD);
    }

    public static boolean isColder(String one, String other) {
        return COLD.indexOf(one) > COLD.indexOf(other);
    }
}
