package flare.console;

import flare.http.Headers;
import flare.s3.ConsoleCookies;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** The login cookie. Scripts cannot read it, and the S3 endpoint removes it (see {@link ConsoleCookies}). */
final class LoginCookie {

    private final Supplier<UUID> cluster;

    LoginCookie(Supplier<UUID> cluster) {
        this.cluster = cluster;
    }

    Optional<String> read(Headers headers) {
        String begin = name() + "=";
        return headers.all("cookie").stream()
                .flatMap(line -> Arrays.stream(line.split(";")))
                .map(String::strip)
                .filter(pair -> pair.startsWith(begin))
                .map(pair -> pair.substring(begin.length()))
                .findFirst();
    }

    HttpHeader set(String token, boolean secure) {
        return RawHeader.create("Set-Cookie", name() + "=" + token + attributes(secure));
    }

    HttpHeader remove(boolean secure) {
        return RawHeader.create("Set-Cookie", name() + "=; Max-Age=0" + attributes(secure));
    }

    private static String attributes(boolean secure) {
        return "; Path=/console/; HttpOnly; SameSite=Strict" + (secure ? "; Secure" : "");
    }

    private String name() {
        return ConsoleCookies.name(cluster.get());
    }
}
