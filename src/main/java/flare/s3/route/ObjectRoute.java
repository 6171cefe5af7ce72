package flare.s3.route;

@SuppressWarnings("ImmutableEnumChecker") // Rule is immutable because it copies its sets
public enum ObjectRoute implements S3Route {
    PUT_OBJECT(
            "PutObject",
            Rule.plain("PUT", "s3:PutObject").conditional().encrypting().replicating()),
    COPY_OBJECT(
            "CopyObject",
            Rule.plain("PUT", "s3:PutObject").copying().conditional().encrypting()),
    RENAME_OBJECT(
            "RenameObject",
            Rule.by("renameObject", "PUT", "s3:PutObject")
                    .conditional()
                    .withHeaders(RenameSource.HEADERS.toArray(String[]::new))),
    GET_OBJECT("GetObject", reading("GET")),
    HEAD_OBJECT("HeadObject", reading("HEAD")),
    DELETE_OBJECT(
            "DeleteObject",
            Rule.plain("DELETE", "s3:DeleteObject", "versionId").conditional().replicating()),
    GET_ATTRIBUTES(
            "GetObjectAttributes",
            Rule.by("attributes", "GET", "s3:GetObjectAttributes", "versionId")
                    .withHeaders(HeaderList.ATTRIBUTES, HeaderList.MAX_PARTS, HeaderList.PART_MARKER)
                    .encrypting()),
    GET_TAGGING("GetObjectTagging", Rule.by("tagging", "GET", "s3:GetObjectTagging", "versionId")),
    PUT_TAGGING("PutObjectTagging", Rule.by("tagging", "PUT", "s3:PutObjectTagging", "versionId")),
    DELETE_TAGGING("DeleteObjectTagging", Rule.by("tagging", "DELETE", "s3:DeleteObjectTagging", "versionId")),
    GET_ACL("GetObjectAcl", Rule.by("acl", "GET", "s3:GetObjectAcl", "versionId")),
    PUT_ACL("PutObjectAcl", Rule.by("acl", "PUT", "s3:PutObjectAcl", "versionId")),
    GET_RETENTION("GetObjectRetention", Rule.by("retention", "GET", "s3:GetObjectRetention", "versionId")),
    PUT_RETENTION("PutObjectRetention", Rule.by("retention", "PUT", "s3:PutObjectRetention", "versionId")),
    GET_LEGAL_HOLD("GetObjectLegalHold", Rule.by("legal-hold", "GET", "s3:GetObjectLegalHold", "versionId")),
    PUT_LEGAL_HOLD("PutObjectLegalHold", Rule.by("legal-hold", "PUT", "s3:PutObjectLegalHold", "versionId")),
    AMEND_REPLICA(
            "AmendReplica",
            Rule.by("flare-replica", "PUT", "s3:PutObjectTagging", "versionId").replicating()),

    CREATE_UPLOAD(
            "CreateMultipartUpload",
            Rule.by("uploads", "POST", "s3:PutObject")
                    .conditional()
                    .encrypting()
                    .replicating()),
    UPLOAD_PART(
            "UploadPart",
            Rule.by("uploadId", "PUT", "s3:PutObject", "partNumber").encrypting()),
    UPLOAD_PART_COPY(
            "UploadPartCopy",
            Rule.by("uploadId", "PUT", "s3:PutObject", "partNumber")
                    .copying()
                    .withHeaders(HeaderList.COPY_RANGE)
                    .encrypting()),
    COMPLETE_UPLOAD(
            "CompleteMultipartUpload",
            Rule.by("uploadId", "POST", "s3:PutObject")
                    .conditional()
                    .withHeaders(HeaderList.OBJECT_SIZE)
                    .encrypting()
                    .replicating()),
    ABORT_UPLOAD("AbortMultipartUpload", Rule.by("uploadId", "DELETE", "s3:AbortMultipartUpload")),
    LIST_PARTS(
            "ListParts",
            Rule.by("uploadId", "GET", "s3:ListMultipartUploadParts", "max-parts", "part-number-marker")
                    .encrypting());

    private final String operation;
    private final Rule rule;

    ObjectRoute(String operation, Rule rule) {
        this.operation = operation;
        this.rule = rule;
    }

    private static Rule reading(String method) {
        return Rule.plain(
                        method,
                        "s3:GetObject",
                        "versionId",
                        "partNumber",
                        "response-cache-control",
                        "response-content-disposition",
                        "response-content-encoding",
                        "response-content-language",
                        "response-content-type",
                        "response-expires")
                .encrypting();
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
