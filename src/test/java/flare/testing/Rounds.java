package flare.testing;

/** The number of rounds of an expensive randomized test. {@code -Dstorm.all-rounds=true} selects the full number. */
public final class Rounds {

    private static final boolean ALL = Boolean.getBoolean("storm.all-rounds");

    private Rounds() {}

    public static int of(int quick, int all) {
        return ALL ? all : quick;
    }

    public static boolean isAll() {
        return ALL;
    }
}
