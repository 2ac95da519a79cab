import type { FieldChange } from './timeline.schema.ts'

/**
 * What the actions of the audit log do, in the imperative; `{}` is the name of the object. An action `noun.verb` that is
 * not listed becomes "verb the noun {}".
 */
const PHRASES: Readonly<Record<string, string>> = {
  'account.add-passkey': 'add a passkey',
  'account.add-totp': 'add an authenticator app',
  'account.begin-passkey': 'start to add a passkey',
  'account.begin-totp': 'start to add an authenticator app',
  'account.change-password': 'change their password',
  'account.remove-factor': 'remove a second factor',
  'account.replace-recovery-codes': 'replace their recovery codes',
  'account.set-ssh-keys': 'change the SSH keys',
  'api.read': 'read {}',
  'audit.export': 'export the audit log',
  'audit.verify': 'verify the audit log',
  'backup.boot-test': 'test whether a backup boots',
  'backup-target.delete-backups': 'delete backups from {}',
  'certificate.acme': 'change the ACME settings',
  'certificate.order': 'request a certificate',
  'change.confirm': 'confirm a pending change',
  'change.revert': 'revert a pending change',
  'cluster.add': 'add a host to the cluster',
  'cluster.admit': 'admit a host to the cluster',
  'cluster.balancing': 'change the balancing settings',
  'cluster.balancing.apply': 'apply balancing recommendations',
  'cluster.bmc.remove': 'remove the BMC of {}',
  'cluster.bmc.set': 'change the BMC of {}',
  'cluster.bmc.test': 'test the BMC of {}',
  'cluster.code': 'create a join code',
  'cluster.compare': 'compare this host with a cluster',
  'cluster.connect-iscsi': 'connect all hosts to an iSCSI target',
  'cluster.continue-alone': 'force quorum',
  'cluster.reconnect': 'reconnect {}',
  'cluster.declare-gone': 'declare {} permanently lost',
  'cluster.disconnect-iscsi': 'disconnect all hosts from an iSCSI target',
  'cluster.failover-capacity': 'change the failover capacity',
  'cluster.high-availability': 'change the high availability settings',
  'cluster.join': 'join a cluster',
  'cluster.key-step': 'take a step of a key rotation',
  'cluster.rotate-keys': 'rotate the keys',
  'cluster.leave': 'remove {} from the cluster',
  'cluster.migration': 'change the migration settings',
  'cluster.pair': 'pair with this host',
  'cluster.plan': 'preview a join',
  'cluster.recover-vms': 'recover the VMs of {}',
  'cluster.rolling-restart': 'start a rolling restart',
  'cluster.rolling-restart.continue': 'continue the rolling restart',
  'cluster.rolling-restart.discard': 'discard the rolling restart',
  'cluster.rolling-restart.stop': 'stop the rolling restart',
  'cluster.set-role': 'change the role or zone of {}',
  'console.continue-alone': 'force quorum',
  'console.free-up-space': 'free up disk space on {}',
  'console.reset-password': 'reset the password of admin',
  'console.shell': 'open a shell on {}',
  'console.support-bundle': 'create a support bundle of {}',
  'console.support-bundle-to-usb': 'copy a support bundle of {} to a USB drive',
  'console.update-from-usb': 'read an update for {} from a USB drive',
  'export.fetch': 'download an export',
  'host.connect-iscsi': 'connect {} to an iSCSI target',
  'host.disconnect-iscsi': 'disconnect {} from an iSCSI target',
  'host.discover-iscsi': 'discover iSCSI targets from {}',
  'host.discover-nvme': 'discover NVMe subsystems from {}',
  'host.enter-maintenance': 'enter maintenance mode on {}',
  'host.exit-maintenance': 'exit maintenance mode on {}',
  'host.forward-logs': 'change the log forwarding of {}',
  'host.poweroff': 'power off {}',
  'host.rescan-iscsi': 'rescan the iSCSI targets of {}',
  'host.shutdown': 'power off {}',
  'host.change-kernel': 'change the kernel settings of {}',
  'host.tune-interfaces': 'tune the network interfaces of {}',
  'host.virtual-functions': 'change the virtual functions of {}',
  'image.fetch': 'download the image {}',
  'installation.plan': 'preview an installation',
  'pool.fencing': 'change the storage fencing of {}',
  'pool.add-disks': 'add disks to {}',
  'pool.remove-disk': 'remove a disk from {}',
  'pool.remove-host': 'remove a host from {}',
  'project.quota': 'change the quota of {}',
  'recovery-plan.end-test': 'end the test of the recovery plan {}',
  'recovery-plan.fail-over': 'fail over the recovery plan {}',
  'recovery-plan.reverse': 'reverse the replication of the recovery plan {}',
  'recovery-plan.undo-failover': 'undo the failover of the recovery plan {}',
  'recovery.mirror-plan': 'create a recovery plan for failback',
  'recovery.resume-replication': 'replicate a VM again after its failover was undone',
  'recovery.shut-down': 'shut down a VM for a failover',
  'recovery.take-over': 'migrate a VM to this site',
  'replication.attach': 'create a replica',
  'replication.detach': 'delete a replica',
  'session.create': 'log in',
  'session.delete': 'log out',
  'session.end': 'end a session on {}',
  'session.saml-response': 'return from the SAML provider',
  'settings.audit-retention': 'change the retention of the audit log',
  'settings.downloads': 'change the download settings',
  'settings.ldap': 'change the LDAP settings',
  'settings.prices': 'change the prices',
  'settings.customer-port': 'change the customer port',
  'settings.proxy': 'change the proxy settings',
  'settings.saml': 'change the SAML settings',
  'settings.security': 'change the security settings',
  'settings.security-recommendations': 'apply the recommended security settings',
  'settings.single-sign-on': 'change the single sign-on settings',
  'settings.two-factor': 'change who needs a second factor',
  setup: 'set up the host',
  'setup.join': 'join a cluster',
  'site.console': 'open a console at another site',
  'site.create': 'pair with the site {}',
  'site.delete': 'remove the site {}',
  'site.make-code': 'create a pairing code for another site',
  'site.pair': 'pair with this site',
  'site.request': 'request a change at another site',
  'support-bundle.create': 'create a support bundle of {}',
  'support-bundle.delete': 'delete a support bundle of {}',
  'support-bundle.fetch': 'download a support bundle of {}',
  'update.confirm': 'confirm the update of {}',
  'update.discard': 'discard the update of {}',
  'update.fetch': 'download an update for {}',
  'update.install': 'install an update on {}',
  'update.start-other': 'boot the other version on {}',
  'update.upload': 'upload an update to {}',
  'upload.create': 'start to upload {}',
  'user.reset-two-factor': 'remove the second factors of {}',
  'vm.add-disk': 'add a disk to {}',
  'vm.add-nic': 'add a network adapter to {}',
  'vm.allow-starts': 'allow starts of {}',
  'vm.reverse-replication': 'reverse the replication of {}',
  'vm.undo-failover': 'undo the failover of {}',
  'vm.back-up': 'back up {}',
  'vm.console.serial': 'open the serial console of {}',
  'vm.console.viewer': 'open {} in a desktop viewer',
  'vm.console.vnc': 'open the console of {}',
  'vm.delete-snapshot': 'delete a snapshot of {}',
  'vm.discard-windows-setup': 'discard the Windows answer file of {}',
  'vm.guest.add-ssh-keys': 'add SSH keys in the guest OS of {}',
  'vm.guest.freeze': 'freeze the file systems of {}',
  'vm.guest.read-file': 'read a file in the guest OS of {}',
  'vm.guest.run': 'run a command in the guest OS of {}',
  'vm.guest.set-password': 'set a password in the guest OS of {}',
  'vm.guest.set-time': 'set the clock of {}',
  'vm.guest.thaw': 'thaw the file systems of {}',
  'vm.guest.write-file': 'write a file in the guest OS of {}',
  'vm.migrate-to-site': 'migrate {} to another site',
  'vm.prepare-virtio': 'prepare {} for VirtIO',
  'vm.preview-import': 'preview an import',
  'vm.read-ovf': 'preview an import',
  'vm.remove-disk': 'remove a disk from {}',
  'vm.remove-nic': 'remove a network adapter from {}',
  'vm.revert': 'revert {} to a snapshot',
  'vm.shutdown': 'shut down {}',
  'vm.snapshot': 'take a snapshot of {}',
  'vm.switch-to-virtio': 'switch {} to VirtIO',
  'vm.undo-virtio': 'switch {} back from VirtIO',
  'vm.update-certificates': 'update the Secure Boot certificates of {}',
  'vm.update-disk': 'change a disk of {}',
  'vm.update-nic': 'change a network adapter of {}',
  'vm.update-snapshot': 'change a snapshot of {}',
}

const IRREGULAR: Readonly<Record<string, string>> = {
  admit: 'admitted',
  bind: 'bound',
  cancel: 'cancelled',
  enrol: 'enrolled',
  forget: 'forgot',
  freeze: 'froze',
  log: 'logged',
  make: 'made',
  read: 'read',
  rescan: 'rescanned',
  reset: 'reset',
  run: 'ran',
  send: 'sent',
  set: 'set',
  shut: 'shut',
  stop: 'stopped',
  take: 'took',
  undo: 'undid',
  write: 'wrote',
}

/** Titles of tasks that do not begin with a verb. */
const TITLES: Readonly<Record<string, string>> = {
  'Support bundle of': 'Create a support bundle of',
  'Boot test of': 'Test-boot',
}

export function inThePast(phrase: string): string {
  return phrase.replace(/^\S+/, verb => {
    if (Object.hasOwn(IRREGULAR, verb)) return IRREGULAR[verb] ?? verb
    return /[^aeiou]y$/.test(verb) ? `${verb.slice(0, -1)}ied` : `${verb.replace(/e$/, '')}ed`
  })
}

export function phraseOfTitle(title: string): string {
  const [start = '', verb = ''] = Object.entries(TITLES).find(([each]) => title.startsWith(each)) ?? []
  return (verb + title.slice(start.length)).replace(/^./, letter => letter.toLowerCase())
}

const words = (name: string) =>
  name
    .replace('placement-rule', 'affinity-rule')
    .replaceAll(/[.-]/g, ' ')
    .replace(/\b(vm|tpm|usb)(s?)\b/g, (_, short, plural) => short.toUpperCase() + plural)

/** Updates that users think of as actions of their own. */
function phraseOfUpdate([change, ...others]: readonly FieldChange[]): string | undefined {
  if (change === undefined || others.length > 0) return undefined
  const { field, from, to } = change
  if (field === 'name' && from !== null) return `rename ${from} to ${to}`
  if (field === 'template') return to === 'true' ? 'convert {} to a template' : 'convert the template {} to a VM'
  return undefined
}

function derived(action: string, name: string | undefined): string {
  const [noun = '', ...rest] = action.split('.')
  const [first = '', ...part] = words(rest.join(' ')).split(' ')
  const verb = first === 'update' || first === 'set' ? 'change' : first
  const isOfHost = noun === 'console'
  const thing = name === undefined ? `the ${isOfHost ? 'host' : words(noun)}` : '{}'
  if (part.length > 0) return `${verb} the ${part.join(' ')} of ${thing}`
  if (name === undefined)
    return verb === 'create' ? `create ${/^[aeio]/.test(words(noun)) ? 'an' : 'a'} ${words(noun)}` : `${verb} ${thing}`
  // Their names speak for themselves.
  const isPlain = isOfHost || noun === 'host' || (noun === 'vm' && verb !== 'create' && verb !== 'delete')
  return isPlain ? `${verb} {}` : `${verb} the ${words(noun)} {}`
}

/** "convert shop-1 to a template". `name` is undefined when the object is not known. */
export function phraseOfAction(action: string, name: string | undefined, changes: readonly FieldChange[]): string {
  const plain = action.replace(/\.dry-run$/, '')
  const special = plain.endsWith('.update') && name !== undefined ? phraseOfUpdate(changes) : undefined
  const phrase = special ?? PHRASES[plain] ?? derived(plain, name)
  const unnamed = /^vm\./.test(plain) ? 'a VM' : /^(host|cluster|update|support|console)/.test(plain) ? 'a host' : ''
  const named = phrase.replace('{}', () => name ?? unnamed).trim()
  return plain === action ? named : `preview a request to ${named}`
}
