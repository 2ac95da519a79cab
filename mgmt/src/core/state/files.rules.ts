/** What happens when a file that the service reads at its start is damaged (ADR 185). Pure. */

export interface StateFile {
  /** A glob pattern below the state directory. */
  pattern: string
  format: 'sqlite' | 'json' | 'pem' | RegExp
  /**
   * `discard`: it is set aside before the start, and the service creates another one. `keep`: it stays until it is saved
   * again. `own`: the code that opens it sets it aside, and restores its content.
   */
  remedy: 'discard' | 'keep' | 'own'
  /** What the damage means, and what to do. */
  effect: string
}

export interface DamagedFile {
  name: string
  effect: string
  isReplaced: boolean
}

export const STORE = 'state.db'
export const MEMBERSHIP = 'cluster/membership.json'

const file = (
  pattern: string,
  format: StateFile['format'],
  remedy: StateFile['remedy'],
  effect: string,
): StateFile => ({ pattern, format, remedy, effect })
const NOTHING_LOST = 'Nothing of value is lost.'
const REJOIN = 'Remove this host from the cluster in the UI of another host, and add it again.'

export const STATE_FILES: readonly StateFile[] = [
  file(
    STORE,
    'sqlite',
    'own',
    'Check the settings that only this host stores: maintenance mode, iSCSI targets, UPS, log forwarding, ACME and snapshot schedules.',
  ),
  file(
    'host.db',
    'sqlite',
    'discard',
    'The tasks, sessions and audit log of this host are lost, apart from the copies on other hosts. VMs and settings are not affected.',
  ),
  file('metrics.db', 'sqlite', 'own', 'The charts of this host and its VMs have lost their history.'),
  file('cluster/copy-*.db', 'sqlite', 'own', 'The configuration is fetched from the cluster again.'),
  // The cluster sets its whole directory aside when it cannot read the membership.
  file('cluster-damaged/membership.json', 'json', 'keep', `The host runs standalone. ${REJOIN}`),
  file('cluster/{ca.pem,ca.key,cert.pem,key.pem}', 'pem', 'keep', `The cluster's keys are incomplete. ${REJOIN}`),
  file('cluster/keys.json', 'json', 'keep', 'Rotate the keys of the cluster.'),
  file('secrets.key', /^[0-9a-f]{64} /m, 'discard', 'Replace the secrets that are listed as unreadable.'),
  file(
    'tls/server.pem',
    'pem',
    'discard',
    'The host uses a new self-signed certificate. If you had your own, upload it again.',
  ),
  file('acme/account-*.pem', 'pem', 'discard', 'The next certificate request registers a new ACME account.'),
  file('acme/external-account.json', 'json', 'discard', 'Enter the key of the external ACME account again.'),
  file('firewall.json', 'json', 'keep', 'Save the firewall settings again.'),
  file('firewall-copy.json', 'json', 'discard', NOTHING_LOST),
  file('management-network.json', 'json', 'keep', 'Save the settings of the management network again.'),
  file('guest-shutdown', /^\d+\s*$/, 'discard', 'VMs get the default time to shut down with their host.'),
  file('overlay-key.json', 'json', 'discard', 'The overlay networks of this host reconnect with a new key.'),
  file('withdrawn.pub', 'pem', 'discard', 'The host knows only those withdrawn update keys that its version lists.'),
  file('setup-code', /^[A-Z\d-]+\s*$/, 'discard', 'The console shows a new setup code.'),
  file('{clock,update-feed,self-test/*}.json', 'json', 'discard', NOTHING_LOST),
  file('update/staged/*.json', 'json', 'discard', 'Upload or download the update again.'),
]
