package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.model.Deletion;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.WriteCondition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests versions and delete markers, their listing and their tags. */
final class VersionRulesTest extends VersionRulesFixture {

    @Test
    void withoutVersioningOverwritesAndDeletesArePermanent() throws Exception {
        assertThat(put("a").versionId()).isEqualTo(VersionId.NULL);
        put("b");
        assertThat(versions()).containsExactly("key null latest b");
        assertThat(delete()).isEqualTo(new Deletion(true, Optional.empty(), false));
        assertThat(delete()).isEqualTo(new Deletion(false, Optional.empty(), false));
        assertThat(versions()).isEmpty();
    }

    @Test
    void objectWrittenBeforeVersioningBecomesTheNullVersion() throws Exception {
        put("a");
        versioning(true);
        VersionId second = put("b").versionId();
        assertThat(second.isNull()).isFalse();
        assertThat(versions()).containsExactly("key " + second + " latest b", "key null a");
        assertThat(stat(Optional.of(VersionId.NULL)).etag()).isEqualTo("a");
        assertThat(stat(Optional.of(second)).mark().latest()).isTrue();
    }

    @Test
    void aDeleteMarkerHidesTheKeyUntilItIsRemoved() throws Exception {
        versioning(true);
        VersionId first = put("a").versionId();
        Deletion deletion = delete();
        VersionId marker = deletion.versionId().orElseThrow();
        assertThat(deletion).isEqualTo(new Deletion(true, Optional.of(marker), true));
        assertThat(fault(Optional.empty()).fault()).isEqualTo(Fault.NO_SUCH_KEY);
        assertThat(fault(Optional.empty()).deleteMarker()).contains(marker);
        assertThat(fault(Optional.of(marker)).fault()).isEqualTo(Fault.METHOD_NOT_ALLOWED);
        assertThat(fault(Optional.of(marker)).deleteMarker()).contains(marker);
        assertThat(stat(Optional.of(first)).etag()).isEqualTo("a");
        assertThat(objects()).isEmpty();
        assertThat(delete(marker)).isEqualTo(new Deletion(true, Optional.of(marker), true));
        assertThat(stat(Optional.empty()).etag()).isEqualTo("a");
        assertThat(versions()).containsExactly("key " + first + " latest a");
    }

    @Test
    void removingTheNewestVersionMakesTheNextOneCurrent() throws Exception {
        versioning(true);
        VersionId first = put("a").versionId();
        VersionId second = put("b").versionId();
        VersionId third = put("c").versionId();
        assertThat(delete(second)).isEqualTo(new Deletion(true, Optional.of(second), false));
        assertThat(delete(third)).isEqualTo(new Deletion(true, Optional.of(third), false));
        assertThat(objects()).containsExactly("a");
        assertThat(delete(third)).isEqualTo(new Deletion(false, Optional.of(third), false));
        delete(first);
        assertThat(versions()).isEmpty();
    }

    @Test
    void suspendedVersioningReplacesOnlyTheNullVersion() throws Exception {
        versioning(true);
        VersionId kept = put("a").versionId();
        versioning(false);
        assertThat(put("b").versionId()).isEqualTo(VersionId.NULL);
        put("c");
        assertThat(versions()).containsExactly("key null latest c", "key " + kept + " a");
        assertThat(delete()).isEqualTo(new Deletion(true, Optional.of(VersionId.NULL), true));
        assertThat(versions()).containsExactly("key null latest marker", "key " + kept + " a");
        delete();
        assertThat(versions()).hasSize(2);
        put("d");
        assertThat(versions()).containsExactly("key null latest d", "key " + kept + " a");
        versioning(true);
        put("e");
        versioning(false);
        put("f");
        assertThat(versions()).hasSize(3).first().isEqualTo("key null latest f");
    }

    @Test
    void conditionsTreatADeleteMarkerAsAMissingObject() throws Exception {
        versioning(true);
        put("a");
        delete();
        reject(Fault.NO_SUCH_KEY, put(KEY, "b", new WriteCondition(List.of("*"), List.of())));
        accept(put(KEY, "b", new WriteCondition(List.of(), List.of("*"))));
        reject(
                Fault.PRECONDITION_FAILED,
                Commands.deleteObject(BUCKET, KEY, new WriteCondition(List.of("a"), List.of())));
        accept(Commands.deleteObject(BUCKET, KEY, new WriteCondition(List.of("b"), List.of())));
    }

    @Test
    void aBucketWithAnOldVersionOrAMarkerIsNotEmpty() throws Exception {
        versioning(true);
        VersionId first = put("a").versionId();
        VersionId marker = delete().versionId().orElseThrow();
        reject(Fault.BUCKET_NOT_EMPTY, new Command.DeleteBucket(BUCKET));
        delete(first);
        reject(Fault.BUCKET_NOT_EMPTY, new Command.DeleteBucket(BUCKET));
        delete(marker);
        accept(new Command.DeleteBucket(BUCKET));
    }

    @Test
    void missingVersionIsReportedAsMissing() throws Exception {
        put("a");
        assertThat(fault(Optional.of(new VersionId(5))).fault()).isEqualTo(Fault.NO_SUCH_VERSION);
        long number = stat(Optional.empty()).version();
        assertThat(fault(Optional.of(new VersionId(number))).fault())
                .as("the null version cannot be found by its internal number")
                .isEqualTo(Fault.NO_SUCH_VERSION);
    }

    @Test
    void keysWithACommonPrefixKeepTheirVersionsSeparateAndOrdered() throws Exception {
        versioning(true);
        List<String> keys = List.of("a", "a\u0001", "a/", "a0", "aa", "b");
        for (int round = 0; round < 3; round++) {
            for (String key : keys) {
                accept(put(ObjectKey.of(key), "e" + round, WriteCondition.NONE));
            }
        }
        List<String> expected = new ArrayList<>();
        keys.stream().sorted().forEach(key -> {
            expected.add(key + " e2");
            expected.add(key + " e1");
            expected.add(key + " e0");
        });
        for (int limit = 1; limit < 20; limit++) {
            List<String> found = new ArrayList<>();
            Query.VersionsMarker after = Query.VersionsMarker.START;
            while (after != null) {
                Query.VersionPage page = state.query(new Query.ListVersions(BUCKET, NONE, NONE, after, limit));
                page.versions().forEach(info -> {
                    found.add(info.key() + " " + info.etag());
                    assertThat(info.mark().latest()).isEqualTo(info.etag().equals("e2"));
                });
                after = page.next().orElse(null);
            }
            assertThat(found).as("limit %d", limit).isEqualTo(expected);
        }
    }

    /** This is how clients empty a versioned bucket. */
    @Test
    void deletingEachPageBeforeTheNextLeavesNothing() throws Exception {
        for (int limit = 1; limit < 5; limit++) {
            versioning(true);
            put("a");
            put("b");
            put("c");
            versioning(false);
            delete();
            Query.VersionsMarker after = Query.VersionsMarker.START;
            while (after != null) {
                Query.VersionPage page = state.query(new Query.ListVersions(BUCKET, NONE, NONE, after, limit));
                for (ObjectInfo info : page.versions()) {
                    delete(info.versionId());
                }
                after = page.next().orElse(null);
            }
            assertThat(versions()).as("limit %d", limit).isEmpty();
        }
    }

    @Test
    void versionsRollUpByTheDelimiter() throws Exception {
        versioning(true);
        for (String key : List.of("a/1", "a/2", "b", "c/1")) {
            accept(put(ObjectKey.of(key), "x", WriteCondition.NONE));
            accept(put(ObjectKey.of(key), "y", WriteCondition.NONE));
        }
        accept(Commands.deleteObject(BUCKET, ObjectKey.of("c/1"), WriteCondition.NONE));
        byte[] slash = bytes("/");
        Query.VersionPage first =
                state.query(new Query.ListVersions(BUCKET, NONE, slash, Query.VersionsMarker.START, 2));
        assertThat(texts(first.commonPrefixes())).containsExactly("a/");
        assertThat(first.versions()).hasSize(1);
        Query.VersionPage second = state.query(
                new Query.ListVersions(BUCKET, NONE, slash, first.next().orElseThrow(), 9));
        assertThat(second.versions()).hasSize(1);
        assertThat(texts(second.commonPrefixes())).containsExactly("c/");
        Query.VersionPage inside =
                state.query(new Query.ListVersions(BUCKET, bytes("c/"), slash, Query.VersionsMarker.START, 9));
        assertThat(inside.versions()).hasSize(3);
    }

    @Test
    void tagsAreReplacedAsAWholeAndBounded() throws Exception {
        put("a");
        ObjectInfo tagged = accept(tags(Map.of("b", "2", "a", "1")));
        assertThat(tagged.extras().tags()).containsExactly(Map.entry("a", "1"), Map.entry("b", "2"));
        assertThat(stat(Optional.empty())).isEqualTo(tagged);
        assertThat(accept(tags(Map.of())).extras().tags()).isEmpty();
        reject(Fault.INVALID_TAG, tags(Map.of("", "no name")));
        reject(Fault.INVALID_TAG, tags(Map.of("k".repeat(129), "")));
        reject(Fault.INVALID_TAG, tags(Map.of("k", "v".repeat(257))));
        Map<String, String> eleven = new java.util.HashMap<>();
        for (int i = 0; i < 11; i++) {
            eleven.put("k" + i, "");
        }
        reject(Fault.INVALID_TAG, tags(eleven));
        versioning(true);
        VersionId marker = delete().versionId().orElseThrow();
        reject(Fault.NO_SUCH_KEY, tags(Map.of()));
        reject(
                Fault.METHOD_NOT_ALLOWED,
                new Command.AmendVersion(BUCKET, KEY, Optional.of(marker), Optional.empty(), Optional.empty()));
    }

    private static Command.AmendVersion tags(Map<String, String> tags) {
        return new Command.AmendVersion(BUCKET, KEY, Optional.empty(), Optional.of(tags), Optional.empty());
    }

    private ObjectInfo stat(Optional<VersionId> version) {
        return state.query(new Query.StatObject(BUCKET, KEY, version));
    }

    private FlareException fault(Optional<VersionId> version) {
        try {
            throw new AssertionError(stat(version));
        } catch (FlareException rejected) {
            return rejected;
        }
    }

    private List<String> objects() {
        return state.query(new Query.ListObjects(BUCKET, NONE, NONE, NONE, 100)).objects().stream()
                .map(ObjectInfo::etag)
                .toList();
    }

    private List<String> versions() {
        return state
                .query(new Query.ListVersions(BUCKET, NONE, NONE, Query.VersionsMarker.START, 100))
                .versions()
                .stream()
                .map(info -> info.key() + " " + info.versionId() + (info.mark().latest() ? " latest" : "") + " "
                        + (info.mark().deleteMarker() ? "marker" : info.etag()))
                .toList();
    }

    private static List<String> texts(List<byte[]> prefixes) {
        return prefixes.stream()
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                .toList();
    }
}
