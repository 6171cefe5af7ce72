/** Client configuration templates. They must match the output of "flare client-config". */

/**
 * @typedef {object} Server
 * @property {string} endpoint the server URL, without a path
 * @property {string} region
 * @property {string} accessKey
 * @property {string} secretKey
 * @property {string} bucket the bucket used in the examples
 */

/** Quotes a word for the shell if necessary. @param {string} word */
const shell = (word) => (/^[A-Za-z0-9_./:=+@%-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** @param {string} text */
const python = (text) => `"${text.replaceAll('\\', '\\\\').replaceAll('"', '\\"')}"`;

/** @param {Server} server */
const host = (server) => server.endpoint.replace(/^[a-z]+:\/\//, '');

/** @type {Record<string, { name: string, text: (server: Server) => string }>} */
export const CLIENTS = {
  aws: {
    name: 'AWS CLI',
    text: (server) => `# into ~/.aws/config
[profile flare]
region = ${server.region}
endpoint_url = ${server.endpoint}
s3 =
    addressing_style = path

# into ~/.aws/credentials
[flare]
aws_access_key_id = ${server.accessKey}
aws_secret_access_key = ${server.secretKey}

# then: aws --profile flare s3 ls s3://${server.bucket}
# (before version 2.13, add --endpoint-url ${server.endpoint})
`,
  },
  rclone: {
    name: 'rclone',
    text: (server) => `# into ~/.config/rclone/rclone.conf
[flare]
type = s3
provider = Other
endpoint = ${server.endpoint}
region = ${server.region}
force_path_style = true
list_url_encode = true
acl = bucket-owner-full-control
access_key_id = ${server.accessKey}
secret_access_key = ${server.secretKey}

# then: rclone ls flare:${server.bucket}
`,
  },
  restic: {
    name: 'restic',
    text: (server) => `export AWS_ACCESS_KEY_ID=${shell(server.accessKey)}
export AWS_SECRET_ACCESS_KEY=${shell(server.secretKey)}
export AWS_DEFAULT_REGION=${shell(server.region)}
export RESTIC_REPOSITORY=s3:${server.endpoint}/${server.bucket}

# then: restic -o s3.bucket-lookup=path init
`,
  },
  s3cmd: {
    name: 's3cmd',
    text: (server) => `# into ~/.s3cfg
[default]
host_base = ${host(server)}
host_bucket = ${host(server)}
bucket_location = ${server.region}
use_https = ${server.endpoint.startsWith('https:') ? 'True' : 'False'}
signature_v2 = False
acl_public = False
access_key = ${server.accessKey}
secret_key = ${server.secretKey}

# then: s3cmd ls s3://${server.bucket}
`,
  },
  boto3: {
    name: 'Python (boto3)',
    text: (server) => `import boto3
from botocore.config import Config

s3 = boto3.client(
    "s3",
    endpoint_url=${python(server.endpoint)},
    region_name=${python(server.region)},
    aws_access_key_id=${python(server.accessKey)},
    aws_secret_access_key=${python(server.secretKey)},
    config=Config(signature_version="s3v4", s3={"addressing_style": "path"}),
)

# then: s3.list_objects_v2(Bucket="${server.bucket}")
`,
  },
  s3fs: {
    name: 's3fs',
    text: (server) => `# into ~/.passwd-s3fs, and make that file private (chmod 600)
${server.accessKey}:${server.secretKey}

# then: s3fs ${server.bucket} MOUNTPOINT -o passwd_file=$HOME/.passwd-s3fs -o url=${server.endpoint} -o endpoint=${server.region} -o use_path_request_style
`,
  },
  mc: {
    name: 'mc',
    text: (server) => `mc alias set flare ${server.endpoint} ${shell(server.accessKey)} ${shell(server.secretKey)} --api S3v4 --path on

# then: mc ls flare/${server.bucket}
`,
  },
  curl: {
    name: 'curl',
    text: (
      server,
    ) => `curl --aws-sigv4 ${shell(`aws:amz:${server.region}:s3`)} --user ${shell(`${server.accessKey}:${server.secretKey}`)} \\
    -H x-amz-content-sha256:UNSIGNED-PAYLOAD --upload-file FILE ${server.endpoint}/${server.bucket}/KEY
`,
  },
};
