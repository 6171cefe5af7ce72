"""What people reported of S3 stores and clients, tried on Flare: a step a report. Prints its steps as the driver reads them."""

import http.client
import os
import socket
import urllib.parse
import urllib.request
import xml.dom.minidom

import boto3
from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.config import Config
from botocore.credentials import Credentials
from botocore.exceptions import ClientError

from steps import Failure, Steps, equal, line, true

ENDPOINT, BUCKET = os.environ["FLARE_ENDPOINT"], os.environ["COMPAT_BUCKET"]
HOST = urllib.parse.urlparse(ENDPOINT).netloc
KEYS = [
    "dir/a",
    "dir/b",
    "1/x",
    "1000/x",
    "a+ b.txt",
    "a?b",
    "ab@cd",
    "Net & Works",
    "testdir//testfile",
    "//testdir/testfile",
    "folder/",
    "month=201601/f1",
    "month=201601/f2",
    "month=201601/f3",
    "q'\"<>&.txt",
    "C:\\Users\\x_.png",
    "control\u0001",
    "ö î é à/ñ",
    "e\u0301.txt",
    "😀.png",
]

step = Steps(line)
s3 = boto3.client(
    "s3",
    endpoint_url=ENDPOINT,
    config=Config(signature_version="s3v4", s3={"addressing_style": "path"}, retries={"max_attempts": 1}),
)


def ask(method, target, headers=None, body=b""):
    """(status, headers, body) of a signed request whose target and headers no SDK has touched."""
    request = AWSRequest(method=method, url=ENDPOINT + target, data=body, headers=headers or {})
    request.headers["X-Amz-Content-SHA256"] = "UNSIGNED-PAYLOAD"
    credentials = Credentials(os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"])
    S3SigV4Auth(credentials, "s3", os.environ["AWS_REGION"]).add_auth(request)
    connection = http.client.HTTPConnection(HOST, timeout=60)
    connection.request(method, target, body=body or None, headers=dict(request.headers.items()))
    answer = connection.getresponse()
    return answer.status, {k.lower(): v for k, v in answer.getheaders()}, answer.read().decode()


def said(raw):
    """The first bytes of the answer to a request that no library would send."""
    host, port = HOST.split(":")
    with socket.create_connection((host, int(port)), timeout=60) as connection:
        connection.sendall(raw)
        return connection.recv(4096).decode()


def refusal(call):
    try:
        call()
    except ClientError as e:
        return e.response["Error"]["Code"]
    raise Failure("answered instead of refusing")


def body_of(key, **options):
    return s3.get_object(Bucket=BUCKET, Key=key, **options)["Body"].read().decode()


def listed(query):
    status, _, body = ask("GET", f"/{BUCKET}?{query}")
    equal(status, 200, query)
    return body


def listings():
    with step("seaweedfs#8599: the prefix 1/ is not 1000/"):
        equal([o["Key"] for o in s3.list_objects_v2(Bucket=BUCKET, Prefix="1/")["Contents"]], ["1/x"])
    with step("seaweedfs#3436: a folder's own object is listed in it"):
        equal([o["Key"] for o in s3.list_objects_v2(Bucket=BUCKET, Prefix="folder/")["Contents"]], ["folder/"])
    with step("botocore#762: pages of keys with '=' go on"):
        pages = s3.get_paginator("list_objects").paginate(
            Bucket=BUCKET, Prefix="month=201601/", Delimiter="/", PaginationConfig={"PageSize": 2}
        )
        equal([o["Key"][-2:] for page in pages for o in page.get("Contents", [])], ["f1", "f2", "f3"])
    with step("cloudserver#66: '&' in a key, listed without encoding"):
        true("<Key>Net &amp; Works</Key>" in listed("prefix=Net"), "the key is not there as XML has it")
    with step("cloudserver#519: control characters are references, and URL-encoded listings are well-formed"):
        for query in ("", "list-type=2", "versions", "delimiter=b", "list-type=2&delimiter=%01"):
            true("control&#x1;" in listed(query), "the key was changed")
            xml.dom.minidom.parseString(listed(f"encoding-type=url&{query}".rstrip("&")).encode())
    with step("versitygw#1984: an encoding-type that is none is refused"):
        status, _, body = ask("GET", f"/{BUCKET}?encoding-type=other")
        equal((status, "InvalidArgument" in body), (400, True))
    with step("versitygw#2169: listings of versions encode keys, too"):
        true("<Key>a%2B" in listed("versions&encoding-type=url&prefix=a%2B"), "the key is not encoded")
    with step("backlot#178: so do prefix, delimiter and start-after"):
        body = listed("list-type=2&encoding-type=url&prefix=x%2By%25z&delimiter=%7C&start-after=k%26m")
        for element in ("<Prefix>x%2By%25z<", "<Delimiter>%7C<", "<StartAfter>k%26m<"):
            true(element in body, f"no {element} in {body}")
    with step("riak_cs#1099: no NextMarker where the last folder ends the list"):
        true("NextMarker" not in listed("delimiter=/&prefix=month"), "there is one")
    with step("S3Mock#257: nothing is said of a prefix that is not there"):
        true("Contents" in s3.list_objects_v2(Bucket=BUCKET, EncodingType="url"), "no keys")


def keys():
    with step("seaweedfs#2792, aws-sdk-js-v3#283, nextcloud#55665: odd keys come back"):
        for key in KEYS:
            equal(body_of(key), key)
    with step("seaweedfs#3457: a folder is no object"):
        equal(refusal(lambda: s3.head_object(Bucket=BUCKET, Key="dir")), "404")
    with step("nextcloud#55665: composed and decomposed accents are two keys"):
        s3.put_object(Bucket=BUCKET, Key="\u00e9.txt", Body=b"composed")
        equal(body_of("e\u0301.txt"), "e\u0301.txt")
    with step("soto#601: '@' in a key, sent as it is and encoded"):
        equal([ask("GET", f"/{BUCKET}/ab{at}cd")[0] for at in ("@", "%40")], [200, 200])
    with step("fakecloud#50: a copy's source with '?' in its key"):
        s3.copy_object(Bucket=BUCKET, Key="copy", CopySource={"Bucket": BUCKET, "Key": "a?b"})
        equal(body_of("copy"), "a?b")
    with step("aws-sdk-js-v3#4859: '=' in the key of a presigned URL"):
        url = s3.generate_presigned_url("get_object", Params={"Bucket": BUCKET, "Key": "month=201601/f1"})
        with urllib.request.urlopen(url) as answer:
            equal(answer.read(), b"month=201601/f1")
    with step("minio#5630: an ACL signed into the URL of an upload"):
        url = s3.generate_presigned_url("put_object", Params={"Bucket": BUCKET, "Key": "acl", "ACL": "private"})
        signed = urllib.parse.parse_qs(urllib.parse.urlparse(url).query)["X-Amz-SignedHeaders"][0]
        headers = {"x-amz-acl": "private"} if "x-amz-acl" in signed else {}
        with urllib.request.urlopen(urllib.request.Request(url, b"x", {"Content-Type": "", **headers}, method="PUT")) as answer:
            equal(answer.status, 200)


def headers():
    with step("ozone#10786: the headers of an object come back"):
        given = {
            "CacheControl": "public, max-age=14400",
            "ContentDisposition": 'attachment; filename="a b.txt"',
            "ContentEncoding": "gzip",
            "ContentLanguage": "de",
            "ExpiresString": "Mon, 01 Dec 2031 16:00:00 GMT",
        }
        put = {("Expires" if name == "ExpiresString" else name): value for name, value in given.items()}
        s3.put_object(Bucket=BUCKET, Key="headers", Body=b"x", **put)
        head = s3.head_object(Bucket=BUCKET, Key="headers")
        equal({name: head.get(name) for name in given}, given)
    with step("versitygw#2398: aws-chunked is no encoding of the object"):
        s3.put_object(Bucket=BUCKET, Key="chunked", Body=b"x" * 1000, ChecksumAlgorithm="CRC32")
        true("ContentEncoding" not in s3.head_object(Bucket=BUCKET, Key="chunked"), "it is kept")
    with step("ozone#10265: HEAD counts the tags"):
        s3.put_object(Bucket=BUCKET, Key="tagged", Body=b"x", Tagging="a=1&b=2")
        equal(ask("HEAD", f"/{BUCKET}/tagged")[1].get("x-amz-tagging-count"), "2")
    with step("supabase#451, rustfs#859: no answer has an empty header"):
        for method, target in (("GET", "/dir/a"), ("HEAD", "/dir/a"), ("PUT", "/empty"), ("GET", ""), ("DELETE", "/empty")):
            answered = ask(method, f"/{BUCKET}{target}")[1]
            equal([name for name, value in answered.items() if not value], [], f"{method} {target}")
    with step("velero#9765: what a DELETE says of markers is true, false or nothing"):
        true(ask("DELETE", f"/{BUCKET}/chunked")[1].get("x-amz-delete-marker") in (None, "true", "false"), "it is not")
    with step("minio-hs#155: Accept-Encoding: gzip leaves length and bytes"):
        _, answered, body = ask("GET", f"/{BUCKET}/dir/a", {"Accept-Encoding": "gzip"})
        equal((answered["content-length"], body), ("5", "dir/a"))
    with step("lakeFS#5447: Accept changes no answer"):
        true("xml" in ask("GET", f"/{BUCKET}", {"Accept": "application/json"})[1]["content-type"], "not XML")
    with step("aws-sdk-net#3009: errors are application/xml, without a charset"):
        equal(ask("GET", f"/{BUCKET}/missing")[1]["content-type"], "application/xml")
    with step("pgbackrest#1039: the status line has its reason"):
        true(len(said(b"GET /x HTTP/1.1\r\nHost: a\r\n\r\n").splitlines()[0]) > len("HTTP/1.1 403 "), "it has none")
    with step("s3mock#138: a request without Host is refused"):
        true(said(b"GET /x HTTP/1.1\r\n\r\n").startswith("HTTP/1.1 400 "), "it is not")
    with step("versitygw#2075: a response-* parameter that is none is refused"):
        equal(ask("GET", f"/{BUCKET}/dir/a?response-content-typ=a")[0], 400)


def reads():
    with step("leofs#376: a range has its own length"):
        status, answered, body = ask("GET", f"/{BUCKET}/dir/a", {"Range": "bytes=0-2"})
        equal((status, answered["content-length"], body), (206, "3", "dir"))
    with step("nextcloud#22164: an empty object from byte 0 on is 416"):
        s3.put_object(Bucket=BUCKET, Key="empty", Body=b"")
        equal(ask("GET", f"/{BUCKET}/empty", {"Range": "bytes=0-"})[0], 416)
    with step("seaweedfs#10985: what is not there is 404, whatever the condition"):
        equal(ask("GET", f"/{BUCKET}/missing", {"If-Match": '"e"'})[0], 404)
        equal(ask("HEAD", f"/{BUCKET}/missing", {"If-Unmodified-Since": "Thu, 01 Jan 2015 00:00:00 GMT"})[0], 404)
    with step("fakecloud#58: several ETags in one condition"):
        etag = s3.head_object(Bucket=BUCKET, Key="dir/a")["ETag"]
        equal(ask("GET", f"/{BUCKET}/dir/a", {"If-None-Match": f'"other", {etag}'})[0], 304)
    with step("versitygw#915: GetObjectAttributes that names none"):
        status, _, body = ask("GET", f"/{BUCKET}/dir/a?attributes")
        equal((status, "<Code>InvalidRequest</Code>" in body), (400, True))


def buckets():
    with step("ozone#1251: HEAD of a bucket that is not there is 404"):
        equal(ask("HEAD", "/not-there")[0], 404)
    with step("versitygw#1886: HEAD of a bucket with a slash behind it"):
        equal(ask("HEAD", f"/{BUCKET}/")[0], 200)
    with step("s3mock#292: uploads are listed in their own bucket"):
        s3.create_bucket(Bucket=f"{BUCKET}-other")
        upload = {"Bucket": f"{BUCKET}-other", "Key": "k"}
        upload["UploadId"] = s3.create_multipart_upload(**upload)["UploadId"]
        equal(s3.list_multipart_uploads(Bucket=BUCKET).get("Uploads", []), [])
        s3.abort_multipart_upload(**upload)
    with step("rustfs#155: ListParts has what the SDK for Java reads"):
        upload["UploadId"] = s3.create_multipart_upload(Bucket=upload["Bucket"], Key="k")["UploadId"]
        body = ask("GET", f"/{upload['Bucket']}/k?uploadId={upload['UploadId']}")[2]
        wanted = ("Initiator", "Owner", "StorageClass", "PartNumberMarker", "NextPartNumberMarker", "MaxParts", "IsTruncated")
        equal([name for name in wanted if f"<{name}" not in body], [], "missing")


def versions():
    bucket = f"{BUCKET}-versions"
    s3.create_bucket(Bucket=bucket)

    def switch(status):
        s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": status})

    with step("minio#12630: a delete marker asked for by its version is 405 and says so"):
        switch("Enabled")
        s3.put_object(Bucket=bucket, Key="k", Body=b"1")
        marker = s3.delete_object(Bucket=bucket, Key="k")["VersionId"]
        status, answered, _ = ask("GET", f"/{bucket}/k?versionId={marker}")
        equal((status, answered.get("x-amz-delete-marker")), (405, "true"))
    with step("seaweedfs#9845: deletes while versioning is suspended leave one null marker"):
        switch("Suspended")
        for _ in range(2):
            s3.delete_object(Bucket=bucket, Key="s")
        found = s3.list_object_versions(Bucket=bucket, Prefix="s")["DeleteMarkers"]
        equal([marker["VersionId"] for marker in found], ["null"])
    with step("seaweedfs#10583: an upload in parts puts an object in the marker's place"):
        upload = {"Bucket": bucket, "Key": "s"}
        upload["UploadId"] = s3.create_multipart_upload(**upload)["UploadId"]
        etag = s3.upload_part(**upload, PartNumber=1, Body=b"1")["ETag"]
        s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": [{"ETag": etag, "PartNumber": 1}]})
        equal(s3.get_object(Bucket=bucket, Key="s")["Body"].read(), b"1")
        true("DeleteMarkers" not in s3.list_object_versions(Bucket=bucket, Prefix="s"), "the marker is still there")


s3.create_bucket(Bucket=BUCKET)
for name in KEYS:
    s3.put_object(Bucket=BUCKET, Key=name, Body=name.encode())
for group in (listings, keys, headers, reads, buckets, versions):
    group()
print("done", flush=True)
