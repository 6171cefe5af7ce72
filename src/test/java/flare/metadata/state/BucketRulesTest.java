package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.Fault;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.encryption.BucketEncryption;
import flare.model.encryption.WrappedKey;
import flare.model.history.EncryptionRules;
import flare.model.history.HistoryJob;
import flare.model.history.KeySelection;
import flare.model.history.RestoreTotals;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that restores, forks and renames obey the present rules of the bucket. */
class BucketRulesTest extends HistoryFixture {
    private static final ObjectKey MOVED = ObjectKey.of("moved");
    private static final ObjectExtras SSE_C = ObjectExtras.NONE.withEncryption(
            Optional.of(new WrappedKey(WrappedKey.Mode.SSE_C, "", new byte[WrappedKey.BYTES])));

    @ParameterizedTest
    @CsvSource({
        "PUBLIC_ACCESS_BLOCK, BlockPublicAcls, public-read, private, writer",
        "PUBLIC_ACCESS_BLOCK, BlockPublicAcls, grants r* rbob, grants rbob, writer",
        "PUBLIC_ACCESS_BLOCK, BlockPublicPolicy, public-read, public-read, writer",
        "OWNERSHIP_CONTROLS, BucketOwnerEnforced, grants rbob, private,",
        "OWNERSHIP_CONTROLS, BucketOwnerPreferred, bucket-owner-full-control, bucket-owner-full-control,",
        "OWNERSHIP_CONTROLS, BucketOwnerPreferred, private, private, writer"
    })
    void restoreAndRenameWriteTheOwnerAndAclThatTheBucketAllows(
            DocumentKind kind, String document, String acl, String expectedAcl, String expectedOwner) throws Exception {
        raiseLevel();
        ObjectExtras extras = ObjectExtras.NONE.withAcl(acl).withOwner(Optional.of("writer"));
        long renamed = store("renamed", ObjectAttributes.NONE, extras);
        long point = store("key", ObjectAttributes.NONE, extras);
        remove("key");
        set(kind, document);

        assertThat(restore(point).totals().restricted()).isEqualTo(acl.equals(expectedAcl) ? 0 : 1);
        assertThat(restore(point).totals()).isEqualTo(RestoreTotals.NONE);
        accept(rename("renamed", renamed));

        assertThat(List.of(stat(BUCKET, KEY), stat(BUCKET, MOVED)))
                .map(ObjectInfo::extras)
                .containsOnly(extras.withAcl(expectedAcl).withOwner(Optional.ofNullable(expectedOwner)));
    }

    @Test
    void restoreMakesAnObjectPrivateAgainAlthoughBothAclsWouldBeRestrictedToTheSame() throws Exception {
        raiseLevel();
        long point = store("key", ObjectAttributes.NONE, ObjectExtras.NONE.withAcl("private"));
        accept(new Command.AmendVersion(BUCKET, KEY, Optional.empty(), Optional.empty(), Optional.of("public-read")));
        set(DocumentKind.PUBLIC_ACCESS_BLOCK, "BlockPublicAcls");

        restore(point);

        assertThat(stat(BUCKET, KEY).extras().acl()).contains("private");
    }

    @Test
    void noWriterAcceptsAnEncryptionThatTheBucketForbids() throws Exception {
        raiseLevel();
        long plain = write("plain", 0);
        long point = store("customer", ObjectAttributes.NONE, SSE_C);
        set(DocumentKind.ENCRYPTION, BucketEncryption.withCustomerKeysBlocked("<Rule></Rule>"));

        reject(Fault.INVALID_REQUEST, rename("plain", plain));
        reject(Fault.INVALID_REQUEST, rename("customer", point));
        remove("plain");
        remove("customer");

        for (HistoryJob job : List.of(restore(point), run(fork(point, FORK)))) {
            assertThat(job.totals().recovered()).isZero();
            assertThat(job.problems()).map(HistoryJob.Problem::key).containsExactlyInAnyOrder("plain", "customer");
        }
        assertThat(restore(point, EncryptionRules.IGNORED).recovered()).isEqualTo(2);
    }

    @Test
    void automaticEncryptionRejectsPlaintextInEveryBucket() throws Exception {
        raiseLevel();
        write("plain", 0);
        long point = store("customer", ObjectAttributes.NONE, SSE_C);
        remove("plain");
        remove("customer");

        assertThat(restore(point, EncryptionRules.BUCKET_AND_SERVER))
                .extracting(RestoreTotals::recovered, RestoreTotals::rejected)
                .containsOnly(1L);
    }

    @Test
    void noWriterKeepsTheStampOfAReplicatedCopy() throws Exception {
        raiseLevel();
        var stamped = new ObjectAttributes(
                Optional.empty(), Map.of(), Map.of(ObjectAttributes.SOURCE_STAMP, "1:id", "color", "red"));
        long point = store("key", stamped, ObjectExtras.NONE);

        accept(rename("key", point));
        ObjectInfo renamed = stat(BUCKET, MOVED);
        restore(point);
        run(fork(point, FORK));

        assertThat(List.of(
                        renamed,
                        stat(BUCKET, KEY),
                        stat(state.query(new Query.FindBucket(FORK)).orElseThrow(), KEY)))
                .map(info -> info.attributes().userMetadata())
                .containsOnly(Map.of("color", "red"));
    }

    @Test
    void stepRejectsUnreadableVersionsAndStopsAfterTheCheckedKeys() throws Exception {
        raiseLevel();
        long lost = write("a", 1);
        write("b", 1);
        long point = write("c", 1);
        for (String key : List.of("a", "b", "c")) {
            write(key, 2);
        }
        long job =
                accept(new HistoryCommand.StartRestore(BUCKET, point, KeySelection.ALL, false, EncryptionRules.BUCKET));
        byte[] checked =
                state.query(new HistoryQuery.PreviewStep(BUCKET, 2)).next().orElseThrow();

        for (int repeated = 0; repeated < 2; repeated++) {
            assertThat(accept(new HistoryCommand.ContinueCopy(BUCKET, job, 10, checked, List.of(lost))))
                    .isTrue();
            assertThat(List.of("a", "b", "c"))
                    .map(key -> stat(BUCKET, ObjectKey.of(key)).size())
                    .containsExactly(2L, 1L, 2L);
        }
        finishJob();

        assertThat(jobs().get(0).totals().reverted()).isEqualTo(2);
        assertThat(jobs().get(0).problems()).map(HistoryJob.Problem::key).containsExactly("a");
    }

    @Test
    void entriesOfTheEarlierFeatureLevelKeepTheirResults() throws Exception {
        long point = store("key", ObjectAttributes.NONE, ObjectExtras.NONE.withAcl("public-read"));
        remove("key");
        set(DocumentKind.PUBLIC_ACCESS_BLOCK, "BlockPublicAcls");
        set(DocumentKind.ENCRYPTION, "<Rule></Rule>");

        assertThat(restore(point).totals()).isEqualTo(new RestoreTotals(1, 0, 0, 0, 0, 0, 1, 0, 0));
        accept(rename("key", stat(BUCKET, KEY).version()));

        assertThat(stat(BUCKET, MOVED).extras().acl()).contains("public-read");
    }

    private void raiseLevel() throws Exception {
        accept(new Command.RaiseFeatureLevel(FeatureLevel.DESTINATION_RULES));
    }

    private long store(String key, ObjectAttributes attributes, ObjectExtras extras) throws Exception {
        return accept(new Command.PutObject(
                        BUCKET,
                        ObjectKey.of(key),
                        0,
                        "etag",
                        attributes,
                        extras,
                        new Command.NewContent.Inline(NONE),
                        WriteCondition.NONE,
                        Optional.empty()))
                .version();
    }

    private void set(DocumentKind kind, String document) throws Exception {
        accept(new Command.SetDocument(BUCKET, kind, Optional.of(new Document(bytes(document)))));
    }

    private RestoreTotals restore(long point, EncryptionRules rules) throws Exception {
        return run(new HistoryCommand.StartRestore(BUCKET, point, KeySelection.ALL, false, rules))
                .totals();
    }

    private static Command.RenameObject rename(String key, long version) {
        return new Command.RenameObject(
                new Command.CopySource(BUCKET, ObjectKey.of(key), Optional.empty(), version),
                MOVED,
                WriteCondition.NONE,
                0);
    }

    private ObjectInfo stat(BucketId bucket, ObjectKey key) {
        return state.query(new Query.StatObject(bucket, key));
    }
}
