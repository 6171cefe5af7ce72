package flare.testing;

/** The seed of all randomized tests. It is fixed, so that a build never depends on chance; {@code -Dstorm.seed=N} overrides it. */
public final class Seed {

    /** The same for every test in a run. A test that needs several sequences derives them from one generator. */
    public static final long VALUE = Long.parseLong(System.getProperty("storm.seed", "1"));

    private Seed() {}
}
