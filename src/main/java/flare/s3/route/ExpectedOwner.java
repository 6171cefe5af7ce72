package flare.s3.route;

import flare.http.Headers;
import flare.model.BucketInfo;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Optional;

/**
 * Checks the <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/bucket-owner-condition.html">bucket owner
 * condition</a>, which protects a client from using a bucket that someone else has created with the same name.
 */
public final class ExpectedOwner {

    public static final String OF_BUCKET = "x-amz-expected-bucket-owner";
    public static final String OF_SOURCE = "x-amz-source-expected-bucket-owner";

    private ExpectedOwner() {}

    /**
     * Throws ACCESS_DENIED if the header is present and does not match the bucket's owner.
     *
     * @param rootId the id of the root user, who owns every bucket that has no stored owner
     */
    public static void check(Headers headers, String header, BucketInfo bucket, String rootId) {
        Optional<String> expected = headers.first(header);
        String owner = bucket.owner().isEmpty() ? rootId : bucket.owner();
        if (expected.isPresent() && !expected.get().equals(owner)) {
            throw new FlareException(
                    Fault.ACCESS_DENIED,
                    "Access denied: the owner of bucket " + bucket.name() + " does not match " + header);
        }
    }
}
