import { openChroot } from './chroot.ts'
import { DIRECTORY_PASSWORD } from './openldap.ts'

/** An Active Directory domain controller on the loopback interface. Its ports are fixed, so it needs a lab. */
export async function startDomainController() {
  const chroot = await openChroot()
  const { dir } = chroot
  const options = [
    ...['interfaces=127.0.0.1/8', 'bind interfaces only=yes', `pid directory=${dir}`, `log file=${dir}/log`],
    ...[`tls keyfile=${dir}/key.pem`, `tls certfile=${dir}/cert.pem`, `tls cafile=${dir}/cert.pem`],
    // Works on every file system.
    'vfs objects=dfs_samba4 acl_xattr xattr_tdb',
  ].map(option => `--option=${option}`)
  const domain = [
    '--realm=CORP.EXAMPLE',
    '--domain=CORP',
    '--host-name=dc1',
    '--host-ip=127.0.0.1',
    '--dns-backend=NONE',
  ]
  await chroot.run('samba-tool', 'domain', 'provision', `--targetdir=${dir}`, ...domain, ...options)
  const config = `--configfile=${dir}/etc/smb.conf`
  const tool = (...args: string[]) => chroot.run('samba-tool', ...args, config)
  await tool('user', 'add', 'reader', DIRECTORY_PASSWORD)
  await chroot.serve(
    636,
    'samba',
    '--interactive',
    '--model=single',
    config,
    '--option=server services=ldap',
    ...options,
  )
  const account = { bindDn: 'reader@corp.example', bindPassword: DIRECTORY_PASSWORD }
  return {
    settings: { type: 'active-directory', ca: chroot.cert, baseDn: 'DC=corp,DC=example', ...account },
    tool,
    [Symbol.asyncDispose]: chroot.stop,
  }
}
