package flare.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DiskRecordTest {

    private static final Path A = Path.of("/mnt/a");
    private static final Path B = Path.of("/my disks/b+%");
    private static final List<Path> LISTED = List.of(A, B);
    private static final String VERSION_1 = """
            flare disks 1
            set 00000000-0000-0000-0000-000000000008
            cluster 00000000-0000-0000-0000-000000000009
            sequence 3
            disk /mnt/a node 00000000-0000-0000-0000-000000000003 mount /mnt/a volume own replaces 00000000-0000-0000-0000-000000000001
            disk /my%20disks/b%2B%25 node 00000000-0000-0000-0000-000000000002 mount / volume shared replaces none
            crc32c 413b01c1
            """;

    private final DiskRecord record = new DiskRecord(id(8), Optional.of(id(9)), 0, List.of())
            .withNode(A, id(1), A, true, LISTED)
            .withNode(B, id(2), Path.of("/"), false, LISTED);

    @Test
    void readsAndWritesVersion1() {
        DiskRecord replaced = place(record, A, 3);
        assertThat(replaced.encode()).isEqualTo(VERSION_1);
        assertThat(DiskRecord.parse(VERSION_1)).contains(replaced);
    }

    @Test
    void rejectsEveryTruncationAndChangedByte() {
        for (int index = 0; index < VERSION_1.length(); index++) {
            char[] changed = VERSION_1.toCharArray();
            changed[index] = (char) (changed[index] ^ 1);
            assertThat(DiskRecord.parse(new String(changed))).isEmpty();
            assertThat(DiskRecord.parse(VERSION_1.substring(0, index))).isEmpty();
        }
    }

    @Test
    void aDiskAtAnotherPathReplacesNothing() {
        assertThat(place(record, A, 2).entries())
                .map(entry -> entry.node().orElseThrow())
                .containsExactly(id(2), id(1));
        assertThat(place(record, A, 2).entries())
                .flatMap(DiskRecord.Entry::replaces)
                .isEmpty();
    }

    @Test
    void aDiskThatIsPutBackNoLongerCountsAsReplaced() {
        DiskRecord back = place(place(record, A, 3), B, 1);
        assertThat(back.entries()).map(DiskRecord.Entry::replaces).containsExactly(List.of(), List.of(id(2)));
    }

    @Test
    void anUnlistedPathKeepsItsMountAndItsFormerNode() {
        assertThat(record.retainNodes(List.of(B)).find(A))
                .contains(new DiskRecord.Entry(A, Optional.empty(), A, true, List.of(id(1))));
    }

    private static DiskRecord place(DiskRecord before, Path path, int node) {
        return before.withNode(path, id(node), path, true, LISTED);
    }

    private static UUID id(int number) {
        return new UUID(0, number);
    }
}
