import { ApiError } from '../../core/api/errors.ts'
import { parseEndpoint } from '../../core/lib/endpoint.ts'

/** SMB shares as backup targets: their addresses, mount options and errors. */

export interface Share {
  /** A name or an address, IPv6 without brackets. */
  server: string
  port: number | undefined
  /** The name of the share, and the folders below it. */
  path: string[]
}

export interface Login {
  user: string
  password: string
}

const FORM = String.raw`use the form \\files.example\backups`

/** Understands what Explorer, a file manager of Linux or macOS, and fstab show. */
export function parseShare(text: string): Share | { problem: string } {
  const written = text.trim().replace(/^(["'])(.*)\1$/, '$2')
  if (/^[a-z]:([\\/]|$)/i.test(written)) return { problem: `this is a drive of one computer: ${FORM}` }
  const [, scheme, rest = ''] = /^(?:([a-z]\w*):(?=\/\/))?[\\/]*(.*)$/is.exec(written) ?? []
  if (scheme !== undefined && !/^(smb|cifs)$/i.test(scheme)) return { problem: `this is not an SMB share: ${FORM}` }
  const decoded = scheme === undefined ? rest.replaceAll('\\040', ' ') : decode(rest)
  if (decoded === undefined) return { problem: 'the address is not encoded correctly' }
  const [host = '', ...path] = decoded.split(/[\\/]+/).filter(Boolean)
  const endpoint = parseEndpoint(host)
  if ('problem' in endpoint) return endpoint
  if (path.length === 0) return { problem: `include the name of the share: ${FORM}` }
  // A comma would begin another mount option.
  if (path.some(name => /[,"*:<>?|\p{C}]|^\.\.?$/u.test(name)))
    return { problem: 'the share or folder has a name that cannot be used' }
  return { server: endpoint.host, port: endpoint.port, path }
}

function decode(text: string): string | undefined {
  try {
    return decodeURIComponent(text)
  } catch {
    return undefined
  }
}

/** The stored form. */
export function shareName({ server, port, path }: Share): string {
  const host = server.includes(':') ? `[${server}]` : server
  return ['/', port === undefined ? host : `${host}:${port}`, ...path].join('/')
}

/** In the form that mount.cifs expects. */
export const shareDevice = ({ server, path }: Share): string => ['/', server, ...path].join('/')

export const shareOptions = ({ port }: Share, credentialsFile: string): string[] => [
  ...['vers=3', `credentials=${credentialsFile}`, 'nosuid', 'nodev', 'noexec', 'file_mode=0600', 'dir_mode=0700'],
  // Also for the password.
  'iocharset=utf8',
  // A backup must fail when its server is gone, rather than keep its VM locked.
  ...['soft', 'echo_interval=20'],
  // Hosts must see each other's lock files.
  'nolease',
  // An existing session of the same user would hide a wrong password.
  'nosharesock',
  ...(port === undefined ? [] : [`port=${port}`]),
]

/** The credentials file of mount.cifs, which does not understand `DOMAIN\user`. */
export function credentialsOf({ user, password }: Login): string {
  const [, domain, name = user] = /^([^\\/]+)[\\/](.+)$/.exec(user) ?? []
  return `username=${name}\npassword=${password}\n${domain === undefined ? '' : `domain=${domain}\n`}`
}

/** mount.cifs reports the kernel's error number. */
const errorNumberOf = (cause: unknown) => Number(/mount error\((\d+)\)/.exec(String(cause))?.[1])
const [ENOENT, EIO, EACCES, EOPNOTSUPP, EKEYEXPIRED, EKEYREVOKED] = [2, 5, 13, 95, 127, 128]

/** The kernel has this one number for most statuses of a server, and names the status only in its log. */
export const needsKernelLog = (cause: unknown): boolean => errorNumberOf(cause) === EIO

export const lastStatusIn = (kernelLog: string): string | undefined =>
  [...kernelLog.matchAll(/Status code returned 0x[\da-f]{8} (?:NT_)?(STATUS_\w+)/g)].at(-1)?.[1]

const LOGIN_ADVICE: Record<string, string> = {
  STATUS_PASSWORD_MUST_CHANGE: 'Its password must be changed first. Set a new one, and edit the target.',
  STATUS_NTLM_BLOCKED: 'The server or its domain blocks NTLM. Allow NTLMv2 for this server.',
  STATUS_LOGON_TYPE_NOT_GRANTED: 'Give the account the right to access the server from the network.',
}

/** Repeating such a login can lock the account. */
export const isRejectedLogin = (cause: unknown, status = ''): boolean =>
  [EACCES, EKEYEXPIRED, EKEYREVOKED].includes(errorNumberOf(cause)) || status in LOGIN_ADVICE

export function explainShare(cause: unknown, { server, path }: Share, user: string, status = ''): ApiError {
  const known: Record<number, string> = {
    [ENOENT]: `${server} has no share or folder "${path.join('\\')}". Check the name, or create the folder.`,
    [EIO]:
      status in LOGIN_ADVICE
        ? `${server} rejected the login of ${user}. ${LOGIN_ADVICE[status]}`
        : `${server} refused the connection${status && ` with ${status}`}. Check that ${user} can log in from the network with NTLMv2 and needs no new password, and read the log of the server.`,
    [EACCES]: `${server} rejected the login of ${user}. Check the password, the domain, and the permissions of the share.`,
    [EOPNOTSUPP]: `${server} does not offer SMB 3. Enable it on the server.`,
    [EKEYEXPIRED]: `The password or the account of ${user} has expired. Renew it, and edit the target.`,
    [EKEYREVOKED]: `The account of ${user} is locked or disabled. Enable it on the server.`,
  }
  const message =
    known[errorNumberOf(cause)] ??
    `${server} is not responding. Check its name, the network and its firewall (TCP port 445).`
  return new ApiError('unavailable', message, { cause })
}

/** Whether the kernel's report of its SMB connections shows that the login for a mounted `device` no longer works. */
export function hasExpiredLogin(report: string, device: string): boolean {
  const share = device.split('/').slice(0, 4).join('\\').toLowerCase()
  return report
    .toLowerCase()
    .split(/^\d+\) connectionid/m)
    .some(connection => connection.includes('password no longer valid') && connection.includes(`${share} mounts:`))
}
