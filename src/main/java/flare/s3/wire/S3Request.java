package flare.s3.wire;

import flare.http.GuardHeaders;
import flare.http.Headers;
import flare.http.RawTarget;
import flare.model.BucketName;
import flare.model.ObjectKey;
import flare.model.Origin;
import flare.model.PercentCode;
import flare.s3.route.HeaderList;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * A request's head: all that authentication and handlers need beside the body.
 *
 * @param asked for refusals: the same as it was sent
 * @param arrived when it came, by this process's clock
 * @param hostBucket the bucket that the Host names, in virtual-host style
 * @param formSignature by what a form was signed in its fields; empty for all that is signed in its head, or not at all
 */
public record S3Request(
        RequestInfo asked,
        Origin origin,
        Instant arrived,
        String method,
        RawTarget target,
        Headers headers,
        Optional<BucketName> hostBucket,
        Optional<String> formSignature) {

    public S3Request(
            RequestInfo asked,
            Origin origin,
            Instant arrived,
            String method,
            RawTarget target,
            Headers headers,
            Optional<BucketName> hostBucket) {
        this(asked, origin, arrived, method, target, headers, hostBucket, Optional.empty());
    }

    public String id() {
        return asked.id();
    }

    /**
     * The head with those parameters as headers that could be some, where no header says otherwise. A checksum of no bytes
     * says nothing: aws-sdk-js signs it into each URL of a PUT, for it does not know yet what will be sent; S3 takes none from
     * a query. Headers without a value that say nothing so ({@link HeaderList#saying}) are left out.
     */
    public S3Request withSignedParameters() {
        boolean bodyUnknown = target.query().stream().anyMatch(p -> ChecksumHeaders.isOfNothing(p.name(), p.value()));
        Headers all = headers;
        for (RawTarget.Parameter parameter : target.query()) {
            String name = parameter.name().toLowerCase(Locale.ROOT);
            boolean tells = !bodyUnknown || !ChecksumHeaders.isOfBody(name);
            // Whoever was given a URL with a condition could send another one, which nobody signed.
            boolean open = HeaderList.isCondition(name) || !all.has(name);
            if (tells && HeaderList.isHeader(name) && open) {
                all = all.with(name, parameter.value());
            }
        }
        Headers saying = HeaderList.saying(all);
        return saying == headers
                ? this
                : new S3Request(asked, origin, arrived, method, target, saying, hostBucket, formSignature);
    }

    /** The head that a form says in its fields. */
    public S3Request ofForm(Headers said, Optional<String> signature) {
        return new S3Request(asked, origin, arrived, method, target, said, hostBucket, signature);
    }

    /** An object's address in the style and at the host that this client used. */
    public String url(BucketName bucket, ObjectKey key) {
        String host = headers.first(GuardHeaders.HOST).orElse("");
        String path = (hostBucket.isPresent() ? "/" : "/" + bucket + "/") + PercentCode.encodePath(key.text());
        return host.isEmpty() ? path : (origin.secure() ? "https://" : "http://") + host + path;
    }
}
