package flare.s3.route;

/**
 * CORS preflight requests. They are separate from the other routes because they are unsigned, their query is ignored,
 * and their response depends only on the bucket's CORS configuration.
 */
public enum PreflightRoute implements S3Route {
    OF_BUCKET("PreflightBucket"),
    OF_OBJECT("PreflightObject");

    public static final String METHOD = "OPTIONS";

    /** The header that names the HTTP method that the browser intends to use after the preflight request. */
    public static final String REQUEST_METHOD_HEADER = "access-control-request-method";

    private final String operation;

    PreflightRoute(String operation) {
        this.operation = operation;
    }

    @Override
    public Rule rule() {
        return Rule.plain(METHOD, "");
    }

    @Override
    public String operation() {
        return operation;
    }
}
