/** Next steps for errors. The server writes its advice for the command line, and the console offers its own controls instead. */

/** Next steps for errors that name none. The first pattern that matches the code or the message applies. @type {[RegExp, string][]} */
export const NEXT_STEPS = [
  [/^QuotaExceeded/, 'Delete objects or older versions, or have an administrator raise the quota in the bucket’s Settings.'],
  [
    /not authorized to perform s3:ListBucket$/,
    'If you have access to one folder, type its path with the pencil icon, or ask an administrator.',
  ],
  [/not authorized to perform/, 'Ask an administrator for this permission.'],
  [/protected by Object Lock/, 'See the Object lock card on the object’s page.'],
  [/\(code 160\)/, 'Replace the non-breaking spaces with normal ones.'],
];

/** The console's equivalent of each command or flag. The first entry that matches the start applies. @type {[RegExp, string][]} */
const CONTROLS = [
  [/^flare fsck --disks$/, '“Check the disks” on the Jobs screen'],
  [/^flare doctor/, '“Run doctor” on the Jobs screen'],
  [/^flare (repair resume$|rebalance start|reclaim|uploads list)/, 'the Jobs screen'],
  [/^flare node drain/, '“Drain” on the Nodes screen'],
  [/^flare node lost/, '“Mark as lost” on the Nodes screen'],
  [/^flare node remove/, '“Remove” on the Nodes screen'],
  [/^flare node (list|set)/, 'the Nodes screen'],
  [/^flare encryption key (create|enable)/, 'the Encryption keys tab of the Users screen'],
  [/^flare user (attach|policy|trust|key|remove)/, 'the Users screen'],
  [/^flare target/, 'the Targets tab of the Events screen'],
  [/^flare events/, 'the Events screen'],
  [/^flare replication (status|resync(?!.*--))/, 'the Replication tab of the Events screen'],
  [/^flare (bucket set(?!.*--)|replication add)/, 'the bucket’s Settings'],
  [/^flare (history (list|status|cancel \S|enable \S+ --(keep 7d|max-bytes))|bucket fork)/, 'the bucket’s History'],
  [/^--force/, 'the “anyway” button'],
  [/^--ca-file/, 'the field “Certificate authority”'],
  [/^--tls/, 'the option “Connect with TLS”'],
  [/^--cancel/, '“Cancel the replay”'],
  [/^--(session-token|use-proxy|no-jetstream|pair|insecure|s3|flare)/, 'the target’s options'],
];

/** A quoted command, or a flag. A flag counts only after one of these words, because an object's key can also contain hyphens. */
const COMMAND = /(\b[Rr]un )?(?<!the command )'((?:flare|resync) [^']+)'/g;
const FLAG = /\b([Aa]dd|[Uu]se|[Pp]ass|[Ww]ith|or|of|needs?|requires|its|option) (--[a-z][a-z0-9-]*)(?: [A-Z:]{2,}\b)?/g;

/** Replaces the commands and flags in a message. A plain command stays if the console has no equivalent. @param {string} message */
export function forConsole(message) {
  const control = (/** @type {string} */ text) => CONTROLS.find(([pattern]) => pattern.test(text))?.[1];
  const use = (/** @type {string} */ word) => word.replace(/^(run|add|pass)/, 'use').replace(/^(Run|Add|Pass)/, 'Use');
  return message
    .replace(COMMAND, (whole, run, command) => {
      const instead = control(command) ?? (command.includes(' --') && `an option of the command '${command.split(' --')[0]}'`);
      return instead ? use(run ?? '') + instead : whole;
    })
    .replace(FLAG, (_, word, flag) => {
      const name = `“${flag.slice(2)}”`;
      const fallback = /^(add|use|pass)$/i.test(word) ? 'the command line' : `the command-line option ${name}`;
      return ['its', 'option'].includes(word) ? `${word} ${name}` : `${use(word)} ${control(flag) ?? fallback}`;
    });
}
