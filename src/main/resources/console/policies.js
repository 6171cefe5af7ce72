/** Generates the statements of bucket and user policies. Only the server evaluates them. */

/** @typedef {"read" | "write"} Level the access level; "write" also allows reading */

/** @typedef {{ user: string, level: Level }} Grant */

/** Lets the console tell a user what a deletion or an upload destroys. Older statements lack it. */
const VERSIONING = 's3:GetBucketVersioning';
const READ = ['s3:GetObject', 's3:GetObjectVersion', 's3:ListBucket', 's3:ListBucketVersions', 's3:GetBucketLocation', VERSIONING];
const WRITE = [
  's3:PutObject',
  's3:DeleteObject',
  's3:AbortMultipartUpload',
  's3:ListMultipartUploadParts',
  's3:ListBucketMultipartUploads',
];

/** @param {string} bucket */
const both = (bucket) => [`arn:aws:s3:::${bucket}`, `arn:aws:s3:::${bucket}/*`];

/** @param {string} json */
export function pretty(json) {
  try {
    return JSON.stringify(JSON.parse(json), null, 2);
  } catch {
    return json;
  }
}

/** @param {string} bucket @param {boolean} lists */
export const publicStatement = (bucket, lists) => ({
  Effect: 'Allow',
  Principal: '*',
  Action: lists ? ['s3:GetObject', 's3:ListBucket'] : ['s3:GetObject'],
  Resource: lists ? both(bucket) : [both(bucket)[1]],
});

/** @param {string} bucket @param {Grant} grant */
export const userStatement = (bucket, { user, level }) => ({
  Effect: 'Allow',
  Principal: { AWS: `arn:aws:iam:::user/${user}` },
  Action: actions(level),
  Resource: both(bucket),
});

/** Returns true if a statement is exactly the generated one, apart from its id. @param {any} statement @param {object} generated */
export const isSame = (statement, generated) => JSON.stringify({ ...statement, Sid: undefined }) === JSON.stringify(generated);

/** Returns the grant for which the console writes this statement, if any. @param {string} bucket @param {any} statement */
export function grantOf(bucket, statement) {
  const user = String(statement.Principal?.AWS).replace(/^.*:user\//, '');
  const grants = /** @type {Level[]} */ (['read', 'write']).map((level) => ({ user, level }));
  const basic = (/** @type {any} */ each) => ({ ...each, Action: [each.Action].flat().filter((action) => action !== VERSIONING) });
  return grants.find((grant) => isSame(basic(statement), basic(userStatement(bucket, grant))));
}

/** @param {Level} level */
const actions = (level) => (level === 'write' ? [...READ, ...WRITE] : READ);

/** Returns a user policy that grants access to one bucket. @param {string} bucket @param {Level} level */
export function bucketPolicy(bucket, level) {
  return JSON.stringify(
    { Version: '2012-10-17', Statement: [{ Effect: 'Allow', Action: actions(level), Resource: both(bucket) }] },
    null,
    2,
  );
}

/** The bucket name in example policies. No bucket can have this name. */
export const PLACEHOLDER = 'BUCKET';

/** Throws if a policy still has the placeholder of the example, because such a policy would apply to nothing. @param {string} policy */
export function requireBucketName(policy) {
  if (both(PLACEHOLDER).some((resource) => policy.includes(`"${resource}"`))) {
    throw new Error(`The policy still contains the placeholder ${PLACEHOLDER}. Replace it with the name of a bucket`);
  }
}
