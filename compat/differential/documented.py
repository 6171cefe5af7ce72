"""The accepted differences. Each case is a row of "Remaining differences" in docs/minio-compatibility.md."""

import re
from typing import NamedTuple

from differential.store import Result

BUCKET_ALLOW, BUCKET_DENY = "the bucket policy allows the caller's request", "the bucket policy has a Deny"
USER_DENY = "a policy of the user or session has a Deny"


class Difference(NamedTuple):
    """The step and both results are patterns. The condition names a property of the policies."""

    case: str
    step: str
    minio: str
    flare: str
    condition: str = ""

    def covers(self, step: str, minio: Result, flare: Result, conditions: set[str]) -> bool:
        # No entry can excuse access that only Flare grants, unless a bucket policy grants it explicitly.
        grants_more = str(minio) in ("403", "403 AccessDenied", "200 AccessDenied") and flare.status < 300 and not flare.code
        return (
            (not grants_more or self.condition == BUCKET_ALLOW)
            and (not self.condition or self.condition in conditions)
            and all(re.search(pattern, str(text)) for pattern, text in ((self.step, step), (self.minio, minio), (self.flare, flare)))
        )


DENIED = "^403|AccessDenied"
DOCUMENTED = [
    Difference("A bucket policy allows everyone", "^(?!anonymous|root)", DENIED, "", BUCKET_ALLOW),
    Difference("A bucket policy denies everyone", "^(?!anonymous|root)", "", DENIED, BUCKET_DENY),
    Difference("Anonymous requests for versions or with tags", "^anonymous .*(Versions?|WithTags|CopyObject)$", "", DENIED, BUCKET_ALLOW),
    Difference("A Deny of one listing action", "(ListObjectVersions|ListBuckets)$", "^200", DENIED, USER_DENY),
    Difference("A denied request for a missing key", "Tagging$", "^40[45]", DENIED),
    Difference("A denied request for a missing key", "(Get|Head|Copy)Object(Version)?$", DENIED, "^40[45]"),
    Difference("Anonymous DeleteObjects", "^anonymous DeleteObjects", "^200 AccessDenied", "^403"),
    Difference("Creating a bucket again", "^mc mb s/app$", "^1", "^0"),
    Difference("Deleting a missing key", "ListAfterNeedlessDelete", "^200$", "^200 missing"),
    Difference("A folder whose keys", "ListDeletedFolder", "folder/", "^200$"),
    Difference("Aborting an unknown upload", "AbortMultipartUpload", "^204", "NoSuchUpload"),
    Difference("Copying a missing key onto itself", "CopyObject", "NoSuchKey", "InvalidRequest"),
    Difference("PutBucketTagging", "PutBucketTagging", "^200$", "^204$"),
    Difference("Changing object tags with Signature Version 2", "(Put|Delete)ObjectTagging", "SignatureDoesNotMatch", ""),
    Difference("A preflight from an origin that is not allowed", "Preflight", r"^204 \|$", r"^40. \w+ \|$"),
    Difference("Reading back", "GetEmptyPolicy", "^200", "NoSuchBucketPolicy"),
    Difference("Prefixes or folders excluded", "^mc version enable .* --excluded-prefixes", "^0", "^1"),
    Difference("Keys such as", "PutUnusualKey", "^400", "^200"),
    Difference("`mc admin config set`", "^mc admin config set s site", "^0", "^1"),
    Difference("`mc admin group info`", "^mc admin group info", "Policy: ,Status: disabled", "Status: disabled"),
]
