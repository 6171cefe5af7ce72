package flare.s3.op;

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

public final class TaggingHandler {

    private final ObjectService objects;
    private final DocumentBody bodies;

    public TaggingHandler(ObjectService objects, DocumentBody bodies) {
        this.objects = objects;
        this.bodies = bodies;
    }

    public CompletionStage<HttpResponse> get(VersionRef object, AuthorizedRequest request) {
        return objects.head(object).thenApply(info -> {
            request.permissions().versionCheck().accept(info);
            return Responses.xml(200, S3Xml.tagging(info.extras().tags())).addHeaders(ObjectHeaders.version(info));
        });
    }

    public CompletionStage<HttpResponse> put(VersionRef object, AuthorizedRequest request) {
        return bodies.read(request)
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
