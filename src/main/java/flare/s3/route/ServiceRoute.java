package flare.s3.route;

/** The operations that address no bucket. */
@SuppressWarnings("ImmutableEnumChecker") // Rule holds immutable copies of its sets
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
