package flare.console;

import flare.admin.json.AdminJson;
import flare.config.Settings;
import flare.http.GuardHeaders;
import flare.iam.Login;
import flare.model.BucketName;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.s3.SharedLink;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/** {@code POST /console/share}: a link to an object for those who have no login. */
final class ShareRoute {

    /** The longest that a presigned URL may be good for. */
    private static final long MAX_SECONDS = Duration.ofDays(7).toSeconds();

    /** The request's body. */
    record Wanted(
            @Nullable String bucket,
            @Nullable String key,
            @Nullable String version,
            long seconds) {}

    private final Settings settings;
    private final int objectPort;
    private final InstantSource clock;

    /** @param objectPort the one that is bound */
    ShareRoute(Settings settings, int objectPort, InstantSource clock) {
        this.settings = settings;
        this.objectPort = objectPort;
        this.clock = clock;
    }

    HttpResponse answer(ConsoleRequest request, Login login, byte[] body) {
        Wanted wanted = parsed(request, body);
        String bucket = wanted.bucket();
        String key = wanted.key();
        if (bucket == null || key == null || wanted.seconds() < 1 || wanted.seconds() > MAX_SECONDS) {
            throw new RefusedException(
                    400, "a link needs a bucket, a key, and from 1 to " + MAX_SECONDS + " seconds that it is good for");
        }
        SharedLink link = new SharedLink(
                new BucketName(bucket),
                ObjectKey.of(key),
                Optional.ofNullable(wanted.version())
                        .filter(text -> !text.isEmpty())
                        .map(VersionId::parse));
        String url = link.signedBy(
                login,
                settings.http().publicUrl().orElseGet(() -> reachedBy(request)),
                settings.s3().region(),
                clock.instant(),
                Duration.ofSeconds(wanted.seconds()));
        return ConsoleResponses.json(200, Map.of("url", url));
    }

    /** The name that the console was opened by is as good for the other port. */
    private URI reachedBy(ConsoleRequest request) {
        String host = request.headers().first(GuardHeaders.HOST).orElseThrow().replaceFirst(":[0-9]*$", "");
        return URI.create((settings.http().tls().isOn() ? "https://" : "http://") + host + ":" + objectPort);
    }

    private static Wanted parsed(ConsoleRequest request, byte[] body) {
        if (!request.method().equals("POST")) {
            throw new RefusedException(405, "this path answers POST");
        }
        try {
            return AdminJson.readStrictly(body, Wanted.class);
        } catch (IOException e) {
            throw new RefusedException(
                    400,
                    "the body must be a JSON object with the fields bucket, key, version and seconds, and no others");
        }
    }
}
