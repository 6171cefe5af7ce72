package flare.chunk;

import java.util.Arrays;
import java.util.List;

/** Solves the equations of {@link Parity}, so that any shard can be computed from other shards of its stripe. */
public final class ParityMatrix {

    private ParityMatrix() {}

    /**
     * Returns one factor for each source, such that the target shard is the sum of {@code factor * source}. Sources
     * count as padded with zeros. Shards are identified by their position in the stripe, with the data shards first.
     *
     * @param sources the positions of as many distinct shards as the stripe has data shards
     */
    public static int[] factors(int target, List<Integer> sources) {
        int data = sources.size();
        // One equation for each data shard. Column c holds its coefficient in source c, and the last column holds its
        // coefficient in the target.
        int[][] equations = new int[data][data + 1];
        for (int row = 0; row < data; row++) {
            for (int column = 0; column <= data; column++) {
                equations[row][column] = coefficient(column < data ? sources.get(column) : target, row, data);
            }
        }
        for (int column = 0; column < data; column++) {
            if (!eliminate(equations, column)) {
                throw new IllegalArgumentException("Shard " + target + " cannot be computed from shards " + sources);
            }
        }
        return Arrays.stream(equations).mapToInt(equation -> equation[data]).toArray();
    }

    /** Returns the factor with which a data shard contributes to the shard at the position. */
    private static int coefficient(int position, int dataShard, int data) {
        if (position < data) {
            return position == dataShard ? 1 : 0;
        }
        return GaloisField.power(2, (position - data) * (data - 1 - dataShard));
    }

    /** Performs one step of Gauss-Jordan elimination. Returns false if the matrix is singular. */
    private static boolean eliminate(int[][] equations, int column) {
        int found = column;
        while (found < equations.length && equations[found][column] == 0) {
            found++;
        }
        if (found == equations.length) {
            return false;
        }
        int inverse = GaloisField.inverse(equations[found][column]);
        int[] pivot = Arrays.stream(equations[found])
                .map(value -> GaloisField.multiply(value, inverse))
                .toArray();
        equations[found] = equations[column];
        equations[column] = pivot;
        for (int row = 0; row < equations.length; row++) {
            int factor = row == column ? 0 : equations[row][column];
            for (int i = 0; i < pivot.length; i++) {
                equations[row][i] ^= GaloisField.multiply(pivot[i], factor);
            }
        }
        return true;
    }
}
