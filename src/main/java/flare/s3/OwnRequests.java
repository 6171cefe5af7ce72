package flare.s3;

import flare.iam.Login;
import flare.model.FlareException;
import flare.s3.wire.XmlElement;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Requests with small documents that this process makes of its own object port, as the operator. */
public final class OwnRequests {

    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final ActorSystem<?> system;
    private final S3Endpoint port;

    public OwnRequests(ActorSystem<?> system, S3Endpoint port) {
        this.system = system;
        this.port = port;
    }

    /** What a port answered. */
    public record Answer(int status, String document) {

        public boolean isDone() {
            return status < 300;
        }

        /** S3's code of a refusal; empty where there is none. */
        public String code() {
            return said("Code");
        }

        public String message() {
            return said("Message");
        }

        private String said(String element) {
            try {
                return XmlElement.parse(document.getBytes(StandardCharsets.UTF_8), "Error")
                        .child(element)
                        .map(XmlElement::text)
                        .orElse("");
            } catch (FlareException e) {
                return "";
            }
        }
    }

    /** @param target in path style */
    public CompletionStage<Answer> ask(String method, String target, byte[] document) {
        HttpRequest request = HttpRequest.create(target)
                .withMethod(HttpMethods.lookup(method).orElseThrow())
                .withEntity(HttpEntities.create(document))
                .addHeader(RawHeader.create("Content-MD5", md5(document)))
                .addAttribute(AttributeKeys.remoteAddress, RemoteAddress.create(InetAddress.getLoopbackAddress()));
        return port.answer(request, target, Login.OPERATOR).thenCompose(this::read);
    }

    private CompletionStage<Answer> read(HttpResponse response) {
        return response.entity()
                .toStrict(LIMIT.toMillis(), system)
                .thenApply(entity -> new Answer(
                        response.status().intValue(), entity.getData().utf8String()));
    }

    /** S3 wants it with some documents. */
    private static String md5(byte[] document) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("MD5").digest(document));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has MD5", e);
        }
    }
}
