package flare.s3.route;

import flare.model.replica.ReplicaHeader;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * An entry in the S3 route table. The four implementing enums list every operation of the S3 endpoint. A request is
 * matched by its method, the depth of its path, and one query parameter or header.
 */
public sealed interface S3Route permits ServiceRoute, BucketRoute, ObjectRoute, PreflightRoute {

    Rule rule();

    /** Returns the operation's name in the S3 API reference. Metrics and the access log use the same name. */
    String operation();

    /**
     * The criteria that match a request to a route.
     *
     * @param selector the query parameter that selects the route, or empty for the default route of the HTTP method
     * @param copies true if {@code x-amz-copy-source} is required, false if it is forbidden
     * @param parameters the accepted query parameters, including the selector
     * @param headers the accepted operation-specific headers (see {@link AmzHeaders})
     * @param action the required permission, as named in policies
     */
    record Rule(
            String method,
            Optional<String> selector,
            boolean copies,
            Set<String> parameters,
            Set<String> headers,
            String action) {

        /**
         * The conditional headers that a write operation may support. A GET or HEAD request may always have these
         * headers, even if its rule does not list them. If-Modified-Since is omitted because it applies only to reads
         * (RFC 9110 section 13.1.3).
         */
        static final Set<String> CONDITIONS = Set.of("if-match", "if-none-match", "if-unmodified-since");

        private static final Set<String> SOURCE_HEADERS = Set.of(
                "x-amz-copy-source-if-match",
                "x-amz-copy-source-if-modified-since",
                "x-amz-copy-source-if-none-match",
                "x-amz-copy-source-if-unmodified-since",
                HeaderList.SOURCE_KEY_PREFIX + "algorithm",
                HeaderList.SOURCE_KEY_PREFIX + "key",
                HeaderList.SOURCE_KEY_PREFIX + "key-md5",
                ExpectedOwner.OF_SOURCE);

        private static final Set<String> ENCRYPTION_HEADERS = Set.of(
                HeaderList.ENCRYPTION,
                HeaderList.KMS_KEY,
                HeaderList.KMS_CONTEXT,
                HeaderList.CUSTOMER_KEY_PREFIX + "algorithm",
                HeaderList.CUSTOMER_KEY_PREFIX + "key",
                HeaderList.CUSTOMER_KEY_PREFIX + "key-md5");

        public Rule {
            parameters = Set.copyOf(parameters);
            headers = Set.copyOf(headers);
        }

        static Rule plain(String method, String action, String... parameters) {
            return new Rule(method, Optional.empty(), false, Set.of(parameters), Set.of(), action);
        }

        static Rule by(String selector, String method, String action, String... parameters) {
            Set<String> known = new HashSet<>(Set.of(parameters));
            known.add(selector);
            return new Rule(method, Optional.of(selector), false, known, Set.of(), action);
        }

        /** Returns the rule for a GET that fetches one configuration by id or lists all of them. */
        static Rule listed(String selector, String action) {
            return by(selector, "GET", action, "id", "continuation-token");
        }

        Rule copying() {
            return new Rule(method, selector, true, parameters, headers, action).and(SOURCE_HEADERS);
        }

        Rule conditional() {
            return and(CONDITIONS);
        }

        /** Returns this rule for the change of a bucket's setting, which has an ETag but no modification time. */
        Rule withEtag() {
            return withHeaders("if-match", "if-none-match");
        }

        Rule encrypting() {
            return and(ENCRYPTION_HEADERS);
        }

        /** Returns this rule for an operation that can also be a replica write. */
        Rule replicating() {
            return withHeaders(ReplicaHeader.NAME);
        }

        Rule withHeaders(String... additional) {
            return and(Set.of(additional));
        }

        private Rule and(Set<String> additional) {
            Set<String> all = new HashSet<>(headers);
            all.addAll(additional);
            return new Rule(method, selector, copies, parameters, all, action);
        }
    }
}
