import type { SecretInfo } from '../../../../../mgmt/api-types.ts'
import { paths } from '../../../util/paths.ts'

type Description = {
  label: string
  /** The feature, or the kind of resource, that uses it. */
  user: string
  /** How it is replaced, and where. */
  action: string
  page?: (secret: SecretInfo) => string
}

const manual = () => paths.help('secrets', 'replace-a-secret')
const setting = (tab: string) => ({ action: 'Edit the settings', page: () => paths.settings(tab) })
const onHost =
  (tab: string) =>
  ({ hostId }: SecretInfo) =>
    hostId === null ? paths.hosts() : paths.host(hostId, tab)

const ownCeph = { user: 'Pool', action: 'Requires a new pool', page: manual }
const iscsi = { user: 'iSCSI target', action: 'Connect the target again', page: onHost('disks') }
const channel = {
  user: 'Notification channel',
  action: 'Edit the channel',
  page: () => `${paths.alerts()}?tab=notifications`,
}

export const SECRET_TYPES: Record<SecretInfo['type'], Description> = {
  'acme-account-key': { label: 'Account key', user: 'ACME', action: 'Requires a shell', page: manual },
  'acme-hmac-key': { label: 'HMAC key', user: 'ACME', ...setting('certificate') },
  'answer-file': {
    label: 'Answer file',
    user: 'Network boot',
    action: 'Edit the machine',
    page: onHost('network-boot'),
  },
  'backup-passphrase': {
    label: 'Passphrase',
    user: 'Backup target',
    action: 'Change the passphrase',
    page: () => paths.backups('targets'),
  },
  'bmc-password': { label: 'Password', user: 'BMC', action: 'Edit the BMC', page: () => paths.cluster('availability') },
  'ceph-admin-key': { label: 'Ceph administrator key', ...ownCeph },
  'ceph-key': { label: 'Ceph key', user: 'Pool', action: 'Edit the pool (external Ceph only)', page: paths.pools },
  'ceph-monitor-key': { label: 'Ceph monitor key', ...ownCeph },
  'chap-password': { label: 'CHAP password', ...iscsi },
  'former-backup-passphrase': {
    label: 'Former passphrase',
    user: 'Backup target',
    action: 'Revoke it',
    page: () => paths.backups('targets'),
  },
  'gossip-key': { label: 'Gossip key', user: 'Cluster', action: 'Replaced by key rotation' },
  'ldap-password': { label: 'Bind password', user: 'LDAP', ...setting('ldap') },
  'mutual-chap-password': { label: 'Mutual CHAP password', ...iscsi },
  'notification-headers': { label: 'Webhook headers', ...channel },
  'notification-secret': { label: 'Password or token', ...channel },
  'notification-url': { label: 'URL', ...channel },
  'oidc-client-secret': { label: 'Client secret', user: 'Single sign-on', ...setting('single-sign-on') },
  'pool-key': {
    label: 'Encryption key',
    user: 'Storage pool',
    action: 'Unlock the pool',
    page: () => paths.pools(),
  },
  'proxy-password': { label: 'Password', user: 'HTTP proxy', ...setting('downloads') },
  'ups-password': { label: 'Password', user: 'UPS', action: 'Configure the UPS', page: onHost('summary') },
  's3-secret-key': {
    label: 'S3 secret key',
    user: 'Backup target',
    action: 'Edit the target',
    page: () => paths.backups('targets'),
  },
  'smb-password': {
    label: 'SMB password',
    user: 'Backup target',
    action: 'Edit the target',
    page: () => paths.backups('targets'),
  },
  'totp-secret': {
    label: 'Authenticator secret',
    user: 'User',
    action: 'Reset two-factor authentication',
    page: () => paths.settings('users'),
  },
  'windows-password': { label: 'Windows administrator password', user: 'VM', action: 'Deleted when Windows is set up' },
  'windows-domain-password': {
    label: 'Password for joining a domain',
    user: 'VM',
    action: 'Deleted when Windows is set up',
  },
  'windows-product-key': { label: 'Windows product key', user: 'VM', action: 'Deleted when Windows is set up' },
  'site-code': { label: 'Pairing code', user: 'Site', action: 'Create a new code' },
  'site-key': { label: 'Private key of the link', user: 'Site', action: 'Remove the site, and pair again' },
  'tpm-state': { label: 'TPM state for failover', user: 'VM', action: 'Managed by the guest' },
  'vmware-password': { label: 'Password', user: 'VMware source', action: 'Edit the source' },
  'vpn-preshared-keys': { label: 'Preshared keys', user: 'VPN', action: 'Edit the sites', page: paths.routers },
  'vpn-private-key': { label: 'Private key', user: 'VPN', action: 'Create the VPN again', page: paths.routers },
}
