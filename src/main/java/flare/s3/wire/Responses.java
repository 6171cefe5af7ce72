package flare.s3.wire;

import flare.model.ByteRange;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.s3.route.Resource;
import flare.util.memory.BufferPool;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

public final class Responses {

    public static final HttpHeader DELETE_MARKER = RawHeader.create("x-amz-delete-marker", "true");

    /** Carries the S3 error code of a response to the access log, which does not parse response bodies. */
    public static final AttributeKey<ErrorCode> CODE = AttributeKey.create("error code", ErrorCode.class);

    /**
     * Supplies the error code after the response has ended. The code is not known earlier, because a long operation
     * sends status 200 first and reports any error at the end of the body.
     */
    @FunctionalInterface
    public interface ErrorCode {

        /** Returns the error code, or an empty string on success. */
        String text();
    }

    /** Attaches the exception to an error response, so that in-process callers need not parse the XML. */
    public static final AttributeKey<FlareException> ERROR = AttributeKey.create("error", FlareException.class);

    private Responses() {}

    public static HttpResponse empty(int status) {
        return HttpResponse.create().withStatus(status);
    }

    public static HttpResponse xml(int status, byte[] document) {
        return HttpResponse.create()
                .withStatus(status)
                .withEntity(
                        HttpEntities.create(MediaTypes.APPLICATION_XML.toContentTypeWithMissingCharset(), document));
    }

    /**
     * Returns a response with an object or a range of it. The response always has a Content-Length. If the stream fails
     * midway, the connection is closed, so the client can tell that the body is incomplete (invariant I10).
     */
    public static HttpResponse object(ObjectInfo info, Optional<ByteRange> range, Source<ByteString, ?> bytes) {
        long length = range.map(ByteRange::length).orElse(info.size());
        HttpResponse response = head(info, range);
        return length == 0
                ? response
                : response.withEntity(
                        HttpEntities.create(ContentTypes.NO_CONTENT_TYPE, length, bytes.map(BufferPool::markLastUse)));
    }

    public static HttpResponse object(ObjectInfo info, Optional<ByteRange> range, ByteString bytes) {
        return head(info, range).withEntity(HttpEntities.create(ContentTypes.NO_CONTENT_TYPE, bytes));
    }

    private static HttpResponse head(ObjectInfo info, Optional<ByteRange> range) {
        HttpResponse response = HttpResponse.create()
                .withStatus(range.isPresent() ? StatusCodes.PARTIAL_CONTENT : StatusCodes.OK)
                .addHeaders(ObjectHeaders.of(info))
                .addHeader(new ContentTypeHeader(info.attributes().contentType()));
        if (range.isPresent()) {
            ByteRange part = range.get();
            response = response.addHeader(RawHeader.create(
                    "Content-Range", "bytes " + part.offset() + "-" + (part.end() - 1) + "/" + info.size()));
        }
        return response;
    }

    /**
     * Returns an error response. If a delete marker caused the error, the headers identify the marker.
     *
     * @param object the object that the failed request tried to read, if known
     */
    public static HttpResponse error(FlareException error, RequestInfo requested, Optional<ObjectInfo> object) {
        ErrorMapping.S3Error mapped = ErrorMapping.of(error.fault());
        if (error.fault() == Fault.NOT_MODIFIED) {
            return empty(mapped.status())
                    .addHeaders(object.map(ObjectHeaders::validators).orElse(List.of()));
        }
        Map<String, String> details = ErrorDetails.of(error, requested, object);
        HttpResponse response = error(mapped.status(), mapped.code(), S3Errors.message(error), details, requested)
                .addAttribute(ERROR, error);
        String resource = details.get(Resource.TYPE);
        if (error.fault() == Fault.METHOD_NOT_ALLOWED && resource != null) {
            response = response.addHeader(RawHeader.create("Allow", Resource.allowed(resource)));
        }
        if (error.deleteMarker().isPresent()) {
            return response.addHeader(DELETE_MARKER).addHeaders(ObjectHeaders.version(error.deleteMarker()));
        }
        return error.fault() == Fault.RANGE_NOT_SATISFIABLE && object.isPresent()
                ? response.addHeader(RawHeader.create(
                        "Content-Range", "bytes */" + object.get().size()))
                : response;
    }

    /** Returns an error response for a failure that has no {@link Fault}. */
    public static HttpResponse error(
            int status, String code, String message, Map<String, String> details, RequestInfo requested) {
        return xml(status, S3Xml.error(code, message, details, requested)).addAttribute(CODE, () -> code);
    }
}
