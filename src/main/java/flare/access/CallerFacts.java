package flare.access;

import flare.model.Origin;
import flare.model.user.UserInfo;
import java.time.Instant;
import java.util.Optional;

/** Condition keys for the caller, its connection and the time. S3 requests and the console share them. */
public final class CallerFacts {

    static final String USER_ARN_PREFIX = "arn:aws:iam:::user/";

    private CallerFacts() {}

    /** @param user empty for an anonymous request, and for root, whom no policy is asked about */
    public static RequestContext.Builder of(Optional<UserInfo> user, Origin origin, Instant now) {
        RequestContext.Builder facts = RequestContext.builder()
                .put("aws:SourceIp", address(origin))
                .put("aws:SecureTransport", Boolean.toString(origin.secure()))
                .put("s3:TlsVersion", Optional.ofNullable(origin.tlsVersion()))
                .put("aws:CurrentTime", now.toString())
                .put("aws:EpochTime", Long.toString(now.getEpochSecond()))
                .put("aws:PrincipalType", user.isPresent() ? "User" : "Anonymous");
        user.ifPresent(known -> facts.put("aws:username", known.name().value())
                .put("aws:userid", known.id().value())
                .put("aws:PrincipalAccount", known.id().value())
                .put("aws:PrincipalArn", USER_ARN_PREFIX + known.name().value())
                .put("aws:PrincipalIsAWSService", "false")
                .put("aws:ViaAWSService", "false"));
        return facts;
    }

    /** Drops the zone of an IPv6 address. */
    private static Optional<String> address(Origin origin) {
        return Optional.ofNullable(origin.address()).map(known -> {
            String text = known.getHostAddress();
            int zone = text.indexOf('%');
            return zone < 0 ? text : text.substring(0, zone);
        });
    }
}
