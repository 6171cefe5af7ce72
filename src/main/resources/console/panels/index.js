import { has, me } from '../api.js';
import { RulesPanel } from '../parts/rules-panel.js';
import { Acl } from './acl.js';
import { Cors } from './cors.js';
import { DiskClass } from './disk-class.js';
import { Encryption } from './encryption.js';
import { Feed } from './feed.js';
import { Lifecycle } from './lifecycle.js';
import { LockPanel } from './lock.js';
import { NOTIFICATIONS } from './notifications.js';
import { Ownership } from './ownership.js';
import { PermissionsPanel } from './permissions.js';
import { Policy } from './policy.js';
import { PrefixesPanel } from './prefixes.js';
import { PublicAccess } from './public-access.js';
import { QuotaPanel } from './quota.js';
import { REPLICATION } from './replication.js';
import { Tags } from './tags.js';
import { Versions } from './versions.js';

/** Creates the panels for the bucket settings that this server supports, in display order. */
export const createPanels = () =>
  [
    has('versions') && new Versions(),
    has('lifecycle') && new Lifecycle(),
    has('lock') && new LockPanel(),
    has('encryption') && new Encryption(),
    me().administrator && !me().viewOnly && new QuotaPanel(),
    me().administrator && !me().viewOnly && new PrefixesPanel(),
    has('flare-class') && me().administrator && !me().viewOnly && new DiskClass(),
    has('policies') && new PermissionsPanel(),
    has('public-access') && new PublicAccess(),
    has('notifications') && new RulesPanel(NOTIFICATIONS),
    has('replication') && new RulesPanel(REPLICATION),
    has('flare-feed') && new Feed(),
    has('tags') && new Tags(),
    has('cors') && new Cors(),
    has('policies') && new Policy(),
    has('ownership') && new Ownership(),
    has('acls') && new Acl(),
  ].filter((panel) => panel !== false);
