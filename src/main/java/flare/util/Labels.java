package flare.util;

import java.util.Locale;

/** Spells enum constants for JSON, settings and options, such as {@code version-deleted}. */
public final class Labels {
    private Labels() {}

    public static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
