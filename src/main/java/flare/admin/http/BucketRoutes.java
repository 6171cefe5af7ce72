package flare.admin.http;

import flare.admin.BucketDocuments;
import flare.admin.MetadataReader;
import flare.admin.SpaceAdministration;
import flare.admin.json.BucketQuota;
import flare.admin.json.BucketSettings;
import flare.admin.json.PrefixRequest;
import flare.admin.json.PrefixSpace;
import flare.admin.json.SpaceStatus;
import flare.metadata.Query;
import flare.model.BucketName;
import flare.model.Quota;
import flare.model.prefix.PrefixRule;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.server.Route;

/** Buckets: their S3 configuration documents, their quotas, their prefixes and the space that they use. */
final class BucketRoutes extends ConditionalRoutes {
    private static final long DEFAULT_PAGE_SIZE = 1_000;
    private static final long MAX_PAGE_SIZE = 10_000;
    private static final int FOLDERS_WITH_SETTINGS = 20;

    private final BucketDocuments documents;
    private final SpaceAdministration space;

    BucketRoutes(BucketDocuments documents, SpaceAdministration space, MetadataReader reader) {
        super(reader);
        this.documents = documents;
        this.space = space;
    }

    @Override
    Route route() {
        return concat(
                at("/admin/buckets/settings", () -> withBody(this::settings)),
                at("/admin/buckets/changes", () -> get(() -> withQuery(this::changes))),
                at("/admin/buckets/quota", () -> withQuery(this::quota)),
                at("/admin/buckets/prefixes", () -> withBody(body -> withQuery(query -> prefixes(query, body)))),
                getJson("/admin/space", query -> listSpace(query.allowOnly("after", "limit"))));
    }

    private Route settings(AdminBody body) {
        return withQuery(query -> concat(
                get(() -> withPrefixes(documents.of(bucket(query)))),
                put(() -> withPrefixes(documents.put(bucket(query), query.require("setting"), body.bytes()))),
                delete(() -> withPrefixes(documents.remove(bucket(query), query.require("setting"))))));
    }

    private Route withPrefixes(CompletionStage<BucketSettings> settings) {
        return json(settings.thenCompose(found -> space.prefixes(new BucketName(found.bucket()), FOLDERS_WITH_SETTINGS)
                .thenApply(found::withPrefixes)));
    }

    private Route changes(QueryParameters query) {
        Map<String, String> parameters = new TreeMap<>(query.allowOnly("bucket", "after", "prefix", "limit", "wait")
                .query()
                .toMap());
        parameters.remove("bucket");
        return onSuccess(
                documents.readChanges(bucket(query), parameters),
                page -> complete(HttpEntities.create(ContentTypes.APPLICATION_JSON, page)));
    }

    private Route quota(QueryParameters query) {
        return concat(
                getOrHead(() ->
                        getWithEtag(quotaOf(query), () -> json(space.usage(bucket(query.allowOnly("bucket")))))),
                post(() -> conditionally(
                        quotaOf(query),
                        condition -> setQuota(query.allowOnly("bucket", "max-bytes", "max-objects"), condition))));
    }

    private Route prefixes(QueryParameters query, AdminBody body) {
        return concat(
                getOrHead(() -> getWithEtag(prefixesOf(query), () -> json(listPrefixes(query)))),
                put(() -> conditionally(
                        prefixesOf(query),
                        condition -> space.setPrefixes(
                                bucket(query), body.parse(PrefixRequest.class).toRules(), condition))));
    }

    private static SettingRef prefixesOf(QueryParameters query) {
        return new SettingRef(
                SettingRef.Kind.PREFIXES,
                bucket(query.allowOnly("bucket", "limit")).value());
    }

    private CompletionStage<PrefixSpace.All> listPrefixes(QueryParameters query) {
        long max = (long) PrefixRule.MAX_PER_BUCKET * PrefixRule.MAX_FOLDERS;
        return space.prefixes(
                bucket(query),
                query.getLong("limit", 0, max).orElse(DEFAULT_PAGE_SIZE).intValue());
    }

    private static SettingRef quotaOf(QueryParameters query) {
        return new SettingRef(SettingRef.Kind.QUOTA, bucket(query).value());
    }

    /** Changes the limits that the request specifies, or removes the quota if it specifies none. */
    private CompletionStage<BucketQuota> setQuota(QueryParameters query, Optional<SettingCondition> condition) {
        BucketName bucket = bucket(query);
        if (query.get("max-bytes").isEmpty() && query.get("max-objects").isEmpty()) {
            return space.setQuota(bucket, Quota.NONE, condition);
        }
        return space.quota(bucket)
                .thenCompose(old -> space.setQuota(
                        bucket,
                        new Quota(
                                limit(query, "max-bytes", old.maxBytes()),
                                limit(query, "max-objects", old.maxObjects())),
                        condition));
    }

    private static Optional<Long> limit(QueryParameters query, String name, Optional<Long> current) {
        return query.get(name).equals(Optional.of("none"))
                ? Optional.empty()
                : query.getLong(name, 1, Long.MAX_VALUE).or(() -> current);
    }

    private CompletionStage<SpaceStatus> listSpace(QueryParameters query) {
        int limit = query.getLong("limit", 1, MAX_PAGE_SIZE)
                .orElse(DEFAULT_PAGE_SIZE)
                .intValue();
        return space.report(new Query.ListBucketSpace(query.get("after").orElse(""), limit));
    }

    private static BucketName bucket(QueryParameters query) {
        return new BucketName(query.require("bucket"));
    }
}
