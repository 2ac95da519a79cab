/** Public SSH keys, as users paste them. The API validates by these rules, and the forms explain them. */

/** The number of fields that follow the type in a key (RFC 4253, 5656 and 8709; OpenSSH's PROTOCOL.u2f). */
const FIELDS = new Map([
  ['ssh-ed25519', 1],
  ['ssh-rsa', 2],
  ['ssh-dss', 4],
  ['ecdsa-sha2-nistp256', 2],
  ['ecdsa-sha2-nistp384', 2],
  ['ecdsa-sha2-nistp521', 2],
  ['sk-ssh-ed25519@openssh.com', 2],
  ['sk-ecdsa-sha2-nistp256@openssh.com', 3],
])

/** Options of `authorized_keys`, from sshd(8). sshd ignores a line with any other. */
const FLAG = '(no-)?(agent-forwarding|port-forwarding|pty|user-rc|x11-forwarding|touch-required|verify-required)'
const SETTING = '(command|environment|expiry-time|from|permitlisten|permitopen|principals|tunnel)'
const OPTION = String.raw`(cert-authority|restrict|${FLAG}|${SETTING}="(\\"|[^"\\]|\\(?!"))*")`
const OPTIONS = new RegExp(String.raw`^${OPTION}(,${OPTION})*(?=\s)`, 'i')

export const MAX_KEY_LENGTH = 8192

const NOT_A_KEY = 'is not a public key. Public keys begin with ssh-ed25519, ssh-rsa or ecdsa-sha2.'
const DAMAGED = 'is incomplete or damaged. Copy it again as one line, without spaces or line breaks inside the key.'

/** Files that are mistaken for a public key. */
const OTHER_FILES: readonly (readonly [RegExp, string])[] = [
  [/^PuTTY-User-Key-File/m, 'This is a private key of PuTTY. Load it in PuTTYgen, and copy the public key from there.'],
  [
    /^-+ ?BEGIN [A-Z0-9 ]{0,30}PRIVATE KEY/m,
    'This is the private key. Use the public one, from the file that ends in .pub.',
  ],
  [/^-+BEGIN PUBLIC KEY/m, 'This key is in PEM format. Convert it with: ssh-keygen -i -m PKCS8 -f FILE'],
  [/^-+BEGIN RSA PUBLIC KEY/m, 'This key is in PEM format. Convert it with: ssh-keygen -i -m PEM -f FILE'],
]

/** The fields of a key, each of which begins with its length; undefined when these do not add up. */
function fieldsOf(base64: string): string[] | undefined {
  if (!/^[A-Za-z0-9+/]+$/.test(base64) || base64.length % 4 === 1) return undefined
  const bytes = atob(base64)
  const fields: string[] = []
  for (let at = 0; at < bytes.length;) {
    const length = [0, 1, 2, 3].reduce((sum, index) => sum * 256 + bytes.charCodeAt(at + index), 0)
    if (!(at + 4 + length <= bytes.length)) return undefined
    fields.push(bytes.slice(at + 4, at + 4 + length))
    at += 4 + length
  }
  return fields
}

function readLine(line: string): { key: string } | { problem: string } {
  if (line.length > MAX_KEY_LENGTH) return { problem: 'is too long.' }
  const options = OPTIONS.exec(line)?.[0] ?? ''
  const [, type = '', encoded = '', comment = ''] = /^\s*(\S+)\s+(\S+)\s*(.*)$/s.exec(line.slice(options.length)) ?? []
  if (type.endsWith('-cert-v01@openssh.com'))
    return { problem: 'is a certificate. Use the key itself, or the key of its CA with "cert-authority" before it.' }
  if (!FIELDS.has(type)) {
    const hasKey = line.split(/\s/).some((word, index) => index > 0 && FIELDS.has(word))
    return { problem: hasKey ? 'has text before its type that is no option of authorized_keys.' : NOT_A_KEY }
  }
  const base64 = encoded.replace(/={1,3}$/, '')
  const [name, ...fields] = fieldsOf(base64) ?? []
  const isWhole = name === type && fields.length === FIELDS.get(type)
  if (!isWhole || (type.includes('ed25519') && fields[0]?.length !== 32)) return { problem: DAMAGED }
  if (type === 'ssh-rsa' && (fields[1]?.length ?? 0) < 128)
    return { problem: 'has fewer than 1024 bits, which SSH servers reject.' }
  if (/(^|\s)(ssh|ecdsa|sk)-\S{1,40} AAAA/.test(comment))
    return { problem: 'has a second key in the same line. Put each key in a line of its own.' }
  const padded = base64.padEnd(Math.ceil(base64.length / 4) * 4, '=')
  return { key: [options, type, padded, comment].filter(part => part !== '').join(' ') }
}

/** A key in the format of RFC 4716, as PuTTYgen saves it, in the format of OpenSSH. */
function fromRfc4716(block: readonly string[]): string {
  const lines = block.join('\n').replaceAll('\\\n', '').split('\n')
  const comment = lines.find(line => /^comment:/i.test(line))?.replace(/^comment:\s*"?|"$/gi, '') ?? ''
  return withType(lines.filter(line => !line.includes(':')).join(''), comment)
}

/** A key names its type in its first field. */
function withType(base64: string, comment: string): string {
  const head = /^AAAA[A-Za-z0-9+/]{48}/.exec(base64)?.[0]
  const type = [...FIELDS.keys()].find(each => head !== undefined && atob(head).startsWith(each, 4))
  return [type ?? '', base64, comment].join(' ').trim()
}

/**
 * The keys in a text, one line each, without checking them. The text is a `.pub` or an `authorized_keys` file, with
 * empty lines and comments, or holds keys in the format of RFC 4716.
 */
export function keysIn(text: string): string[] {
  const keys: string[] = []
  let block: string[] | undefined
  // Zero-width characters come with text that was copied from web pages.
  for (const typed of text.replace(/[\0\u200b\u2060\ufeff]/g, '').split(/[\r\n\u2028\u2029]+/)) {
    const line = typed.replaceAll('\u00a0', ' ').trim()
    if (/^-+ ?BEGIN SSH2 PUBLIC KEY/.test(line)) block = []
    else if (block !== undefined && /^-+ ?END SSH2 PUBLIC KEY/.test(line)) {
      keys.push(fromRfc4716(block))
      block = undefined
    } else if (block !== undefined) block.push(line)
    else if (line !== '' && !line.startsWith('#')) keys.push(line)
  }
  return block === undefined ? keys : [...keys, fromRfc4716(block)]
}

/** The valid keys in a text as lines of `authorized_keys`, each once, and what is wrong with the first other one. */
export function readSshKeys(text: string): { keys: string[]; problem: string | undefined } {
  const other = OTHER_FILES.find(([pattern]) => pattern.test(text))
  if (other !== undefined) return { keys: [], problem: other[1] }
  const results = keysIn(text).map(readLine)
  const problems = results.flatMap((result, index) =>
    'problem' in result ? [`${results.length === 1 ? 'This key' : `Key ${index + 1}`} ${result.problem}`] : [],
  )
  const keys = results.flatMap(result => ('key' in result ? [result.key] : []))
  return { keys: [...new Set(keys)], problem: problems[0]?.replace('This key is not', 'This is not') }
}

/** Earlier versions cannot read a record that has a key with options in `sshKeys`, and ignore the second list. */
export interface StoredSshKeys {
  sshKeys: string[]
  sshKeysWithOptions?: string[] | undefined
}

export const sshKeysOf = ({ sshKeys, sshKeysWithOptions = [] }: StoredSshKeys): string[] => [
  ...sshKeys,
  ...sshKeysWithOptions,
]

export function storedSshKeys(keys: readonly string[]): StoredSshKeys {
  const sshKeysWithOptions = keys.filter(key => OPTIONS.test(key))
  return {
    sshKeys: keys.filter(key => !OPTIONS.test(key)),
    ...(sshKeysWithOptions.length > 0 && { sshKeysWithOptions }),
  }
}
