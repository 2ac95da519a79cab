import { z } from 'zod'

export const SecretType = z.enum([
  'acme-account-key',
  'acme-hmac-key',
  'answer-file',
  'backup-passphrase',
  'bmc-password',
  'ceph-admin-key',
  'ceph-key',
  'ceph-monitor-key',
  'chap-password',
  'former-backup-passphrase',
  'gossip-key',
  'ldap-password',
  'mutual-chap-password',
  'notification-headers',
  'notification-secret',
  'notification-url',
  'oidc-client-secret',
  'pool-key',
  'proxy-password',
  'ups-password',
  's3-secret-key',
  'site-code',
  'site-key',
  'smb-password',
  'totp-secret',
  'tpm-state',
  'vmware-password',
  'vpn-preshared-keys',
  'vpn-private-key',
  'windows-domain-password',
  'windows-password',
  'windows-product-key',
])
export type SecretType = z.infer<typeof SecretType>

/** The strings of a stored value that are encrypted, by their dotted paths: `config.passphrase`. */
export type SecretFields = Readonly<Record<string, SecretType>>
