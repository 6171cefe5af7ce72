package flare.s3.op;

import flare.config.HttpSettings;
import flare.object.ObjectService;
import flare.object.ObjectService.VersionRef;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.wire.ObjectHeaders;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Xml;
import flare.s3.wire.TagSet;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;

/** Handles GetObjectTagging, PutObjectTagging and DeleteObjectTagging. */
public final class TaggingHandler {

    private final ObjectService objects;
    private final HttpSettings limits;
    private final Materializer materializer;

    public TaggingHandler(ObjectService objects, HttpSettings limits, Materializer materializer) {
        this.objects = objects;
        this.limits = limits;
        this.materializer = materializer;
    }

    public CompletionStage<HttpResponse> get(VersionRef object, AuthorizedRequest request) {
        return objects.head(object).thenApply(info -> {
            request.permissions().versionCheck().accept(info);
            return Responses.xml(200, S3Xml.tagging(info.extras().tags())).addHeaders(ObjectHeaders.version(info));
        });
    }

    public CompletionStage<HttpResponse> put(VersionRef object, AuthorizedRequest request) {
        return DocumentBody.read(request, limits, materializer)
                .thenCompose(document -> {
                    Map<String, String> tags = TagSet.ofDocument(document);
                    return request.permissions()
                            .tagCheck()
                            .allow(tags)
                            .thenCompose(allowed -> objects.setTags(object, tags));
                })
                .thenApply(info -> Responses.empty(200).addHeaders(ObjectHeaders.version(info)));
    }

    public CompletionStage<HttpResponse> delete(VersionRef object) {
        return objects.setTags(object, Map.of())
                .thenApply(info -> Responses.empty(204).addHeaders(ObjectHeaders.version(info)));
    }
}
