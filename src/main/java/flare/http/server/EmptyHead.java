package flare.http.server;

import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.ModeledCustomHeader;
import org.apache.pekko.stream.javadsl.Source;

/** {@code Content-Length: 0} for a HEAD response. Pekko omits it, but clients read it as the size of an empty object. */
final class EmptyHead extends ModeledCustomHeader {

    private EmptyHead() {
        super("Content-Length", "0");
    }

    static HttpResponse withLength(HttpRequest request, HttpResponse response) {
        if (!request.method().equals(HttpMethods.HEAD)
                || !response.status().equals(StatusCodes.OK)
                || !response.entity().isKnownEmpty()) {
            return response;
        }
        // This entity has no length, so the header appears once with every version of Pekko. The connection stays open.
        return response.withEntity(
                        HttpEntities.createCloseDelimited(response.entity().getContentType(), Source.empty()))
                .addHeader(new EmptyHead());
    }

    @Override
    public boolean renderInRequests() {
        return false;
    }

    @Override
    public boolean renderInResponses() {
        return true;
    }
}
