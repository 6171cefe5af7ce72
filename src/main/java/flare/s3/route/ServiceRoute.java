package flare.s3.route;

/** The operations that do not target a bucket, such as ListBuckets. */
@SuppressWarnings("ImmutableEnumChecker") // Rule is immutable because it copies its sets
public enum ServiceRoute implements S3Route {
    LIST_BUCKETS(
            "ListBuckets",
            Rule.plain("GET", "s3:ListAllMyBuckets", "max-buckets", "continuation-token", "prefix", "bucket-region"));

    private final String operation;
    private final Rule rule;

    ServiceRoute(String operation, Rule rule) {
        this.operation = operation;
        this.rule = rule;
    }

    @Override
    public Rule rule() {
        return rule;
    }

    @Override
    public String operation() {
        return operation;
    }
}
