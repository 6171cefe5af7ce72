/** Authorization: checks each S3 request against policies and ACLs. */
@NullMarked
package flare.s3.authz;

import org.jspecify.annotations.NullMarked;
