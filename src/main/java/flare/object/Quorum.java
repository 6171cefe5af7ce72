package flare.object;

/** Computes the number of copies that make a write durable. */
public final class Quorum {

    private Quorum() {}

    /** Returns a majority of {@code wantedCopies}, or {@code atLeast} (the write-quorum setting) if that is higher. The result never exceeds {@code wantedCopies}. */
    public static int of(int wantedCopies, int atLeast) {
        return Math.max(wantedCopies / 2 + 1, Math.min(atLeast, wantedCopies));
    }
}
