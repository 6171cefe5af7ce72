package flare.model;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The kind of a disk. The operator declares some disks as SSDs or as hard disks. All others form the default class, which
 * is then named after the opposite kind. All chunks of a blob are on disks of one class (invariant E16).
 */
public enum DiskClass {
    DEFAULT,
    SSD,
    HDD;

    private static final Pattern ELEMENT = Pattern.compile("<Class>(\\w+)</Class>");

    /** Parses the name that users type. Fails with INVALID_ARGUMENT. */
    public static DiskClass parse(String name) {
        return switch (name.strip().toLowerCase(Locale.ROOT)) {
            case "ssd" -> SSD;
            case "hdd" -> HDD;
            default ->
                throw new FlareException(
                        Fault.INVALID_ARGUMENT, "The disk class must be ssd or hdd, but is '" + name + "'");
        };
    }

    /** Reads the normalized document of a bucket's class. */
    public static DiskClass ofDocument(byte[] document) {
        return parse(ELEMENT.matcher(new String(document, StandardCharsets.UTF_8))
                .results()
                .map(match -> match.group(1))
                .findFirst()
                .orElse(""));
    }

    /** Reads a row's field, which is empty for the default class. */
    public static DiskClass ofField(String stored) {
        return stored.isEmpty() ? DEFAULT : valueOf(stored);
    }

    public Optional<DiskClass> ifDeclared() {
        return this == DEFAULT ? Optional.empty() : Optional.of(this);
    }

    public DiskClass opposite() {
        return this == HDD ? SSD : HDD;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
