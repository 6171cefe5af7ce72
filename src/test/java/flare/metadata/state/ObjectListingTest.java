package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BucketId;
import flare.model.Checksum;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.UploadInfo;
import flare.model.WriteCondition;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the store's listings with those of the brute-force model. */
final class ObjectListingTest {

    private static final long SEED = 11;
    private static final BucketId BUCKET = new BucketId(1);
    /**
     * A small alphabet, so that prefixes and delimiters often match. The last two are extremes of the UTF-8 byte order.
     */
    private static final List<String> LETTERS = List.of("a", "b", "/", "/", "//", "\u0001", "\uDBFF\uDFFF");

    @TempDir
    Path directory;

    private final Random random = new Random(SEED);
    private long index;

    @Test
    void objectPagesMatchTheModel() throws Exception {
        ModelState model = new ModelState();
        try (RocksState state = States.open(directory.resolve("state"))) {
            apply(state, model, new Command.InitCluster(new UUID(1, 1), new ClusterSettings(1, 1 << 20, "x")));
            apply(state, model, new Command.CreateBucket(new flare.model.BucketName("other")));
            for (int i = 0; i < 400; i++) {
                apply(state, model, put(text(1 + random.nextInt(6))));
            }
            for (int i = 0; i < 4000; i++) {
                Query.ListObjects list = new Query.ListObjects(
                        new BucketId(1 + random.nextInt(2)),
                        bytes(text(random.nextInt(3))),
                        bytes(text(random.nextInt(3))),
                        bytes(text(random.nextInt(5))),
                        1 + random.nextInt(random.nextBoolean() ? 3 : 50));
                assertSame(state.query(list), model.query(list), list);
            }
        }
    }

    /** Markers in these listings can also name a version or an upload. */
    @Test
    void versionAndUploadPagesMatchTheModel() throws Exception {
        ModelState model = new ModelState();
        try (RocksState state = States.open(directory.resolve("state"))) {
            apply(state, model, new Command.InitCluster(new UUID(1, 1), new ClusterSettings(1, 1 << 20, "x")));
            apply(state, model, new Command.SetVersioning(BUCKET, true));
            for (int i = 0; i < 200; i++) {
                apply(state, model, put(text(1 + random.nextInt(4))));
                apply(state, model, begin(text(1 + random.nextInt(4))));
            }
            for (int i = 0; i < 3000; i++) {
                byte[] prefix = bytes(text(random.nextInt(3)));
                byte[] delimiter = bytes(text(random.nextInt(3)));
                byte[] mark = bytes(text(random.nextInt(5)));
                int limit = 1 + random.nextInt(random.nextBoolean() ? 3 : 50);
                Query.ListVersions versions = new Query.ListVersions(
                        BUCKET, prefix, delimiter, new Query.VersionsMarker(mark, Optional.empty()), limit);
                Optional<UploadId> upload = Optional.of(new UploadId(1 + random.nextInt(200)))
                        .filter(id -> mark.length > 0 && random.nextBoolean());
                Query.ListUploads uploads =
                        new Query.ListUploads(BUCKET, prefix, delimiter, new Query.UploadsMarker(mark, upload), limit);
                String description = "seed " + SEED + ": prefix '" + string(prefix) + "', delimiter '"
                        + string(delimiter) + "', after '" + string(mark) + "' " + upload + ", limit " + limit;
                assertThat(text(state.query(versions))).as(description).isEqualTo(text(model.query(versions)));
                assertThat(text(state.query(uploads))).as(description).isEqualTo(text(model.query(uploads)));
            }
        }
    }

    /** As recorded from S3 for this listing, the common prefix that contains the marker is not returned again. */
    @Test
    void skipsTheCommonPrefixThatContainsTheMarker() throws Exception {
        ModelState model = new ModelState();
        try (RocksState state = States.open(directory.resolve("state"))) {
            apply(state, model, new Command.InitCluster(new UUID(1, 1), new ClusterSettings(1, 1 << 20, "x")));
            for (String name : List.of("aSubfolder/subFile1", "aSubfolder/subFile2", "file1", "file2")) {
                apply(state, model, put("folder/" + name));
                apply(state, model, begin("folder/" + name));
            }
            byte[] prefix = bytes("folder/");
            byte[] slash = bytes("/");
            byte[] mark = bytes("folder/aSubfolder/subFile1");
            Query.ObjectPage objects = state.query(new Query.ListObjects(BUCKET, prefix, slash, mark, 1));
            Query.VersionPage versions = state.query(
                    new Query.ListVersions(BUCKET, prefix, slash, new Query.VersionsMarker(mark, Optional.empty()), 1));
            Query.UploadPage uploads = state.query(
                    new Query.ListUploads(BUCKET, prefix, slash, new Query.UploadsMarker(mark, Optional.empty()), 1));
            ObjectKey next = ObjectKey.of("folder/file1");
            assertThat(objects.objects()).extracting(ObjectInfo::key).containsExactly(next);
            assertThat(objects.commonPrefixes()).isEmpty();
            assertThat(versions.versions()).extracting(ObjectInfo::key).containsExactly(next);
            assertThat(versions.commonPrefixes()).isEmpty();
            assertThat(uploads.uploads()).extracting(UploadInfo::key).containsExactly(next);
            assertThat(uploads.commonPrefixes()).isEmpty();
        }
    }

    @Test
    void pagingNeitherSkipsNorRepeatsKeys() throws Exception {
        ModelState model = new ModelState();
        try (RocksState state = States.open(directory.resolve("state"))) {
            apply(state, model, new Command.InitCluster(new UUID(1, 1), new ClusterSettings(1, 1 << 20, "x")));
            for (int i = 0; i < 300; i++) {
                apply(state, model, put(text(1 + random.nextInt(5))));
            }
            for (String delimiter : List.of("", "/", "//", "ab")) {
                byte[] none = {};
                Query.ObjectPage whole =
                        state.query(new Query.ListObjects(BUCKET, none, bytes(delimiter), none, 10_000));
                List<ObjectInfo> objects = new ArrayList<>();
                List<String> prefixes = new ArrayList<>();
                byte[] after = none;
                while (true) {
                    Query.ObjectPage page = state.query(
                            new Query.ListObjects(BUCKET, none, bytes(delimiter), after, 1 + random.nextInt(4)));
                    objects.addAll(page.objects());
                    page.commonPrefixes().forEach(prefix -> prefixes.add(string(prefix)));
                    if (page.next().isEmpty()) {
                        break;
                    }
                    after = page.next().orElseThrow();
                }
                assertThat(objects).isEqualTo(whole.objects());
                assertThat(prefixes)
                        .isEqualTo(whole.commonPrefixes().stream()
                                .map(ObjectListingTest::string)
                                .toList());
                assertThat(whole.next()).isEmpty();
            }
        }
    }

    @Test
    void rejectsUnknownBucketAndLimitBelowOne() throws Exception {
        byte[] none = {};
        try (RocksState state = States.open(directory.resolve("state"))) {
            Query.ListObjects unknown = new Query.ListObjects(new BucketId(9), none, none, none, 1);
            assertThatThrownBy(() -> state.query(unknown))
                    .isInstanceOfSatisfying(
                            FlareException.class, e -> assertThat(e.fault()).isEqualTo(Fault.NO_SUCH_BUCKET));
            apply(
                    state,
                    new ModelState(),
                    new Command.InitCluster(new UUID(1, 1), new ClusterSettings(1, 1 << 20, "x")));
            assertThatThrownBy(() -> state.query(new Query.ListObjects(BUCKET, none, none, none, 0)))
                    .isInstanceOfSatisfying(
                            FlareException.class, e -> assertThat(e.fault()).isEqualTo(Fault.INVALID_ARGUMENT));
        }
    }

    private String text(int letters) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < letters; i++) {
            text.append(LETTERS.get(random.nextInt(LETTERS.size())));
        }
        return text.toString();
    }

    private static Command<?> put(String key) {
        return Commands.putObject(
                BUCKET,
                ObjectKey.of(key),
                0,
                "e",
                ObjectAttributes.NONE,
                new Command.NewContent.Inline(new byte[0]),
                WriteCondition.NONE);
    }

    private static Command<?> begin(String key) {
        return new Command.CreateUpload(
                BUCKET,
                ObjectKey.of(key),
                ObjectAttributes.NONE,
                ObjectExtras.NONE,
                Optional.empty(),
                Checksum.Type.COMPOSITE);
    }

    private void apply(RocksState state, ModelState model, Command<?> command) throws Exception {
        index++;
        List<Envelope> entry = List.of(new Envelope(0, 0, 0, command));
        model.apply(new Position(1, index), LogTime.of(index), entry);
        state.apply(new Position(1, index), LogTime.of(index), entry);
    }

    private static void assertSame(Query.ObjectPage actual, Query.ObjectPage expected, Query.ListObjects list) {
        String description = "seed " + SEED + ": prefix '" + string(list.prefix()) + "', delimiter '"
                + string(list.delimiter()) + "', after '" + string(list.after()) + "', limit " + list.limit();
        assertThat(actual.objects()).as(description).isEqualTo(expected.objects());
        assertThat(actual.commonPrefixes().stream()
                        .map(ObjectListingTest::string)
                        .toList())
                .as(description)
                .isEqualTo(expected.commonPrefixes().stream()
                        .map(ObjectListingTest::string)
                        .toList());
        assertThat(actual.next().map(ObjectListingTest::string))
                .as(description)
                .isEqualTo(expected.next().map(ObjectListingTest::string));
    }

    private static String text(Query.VersionPage page) {
        return page.versions()
                + strings(page.commonPrefixes())
                + page.next().map(next -> string(next.key()) + next.version());
    }

    private static String text(Query.UploadPage page) {
        return page.uploads()
                + strings(page.commonPrefixes())
                + page.next().map(next -> string(next.key()) + next.upload());
    }

    private static String strings(List<byte[]> prefixes) {
        return prefixes.stream().map(ObjectListingTest::string).toList().toString();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String string(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
