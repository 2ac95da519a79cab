import { expect, test } from 'vitest'
import { keyData, sshKeyOf } from '../../testing/ssh-keys.ts'
import { SshKeys } from './cloud-init.schema.ts'
import { readSshKeys, sshKeysOf, storedSshKeys } from './ssh-key.rules.ts'

const KEY = sshKeyOf('ada')
const [, DATA = ''] = KEY.split(' ')
const rsa = (bytes: number) => keyData('ssh-rsa', Buffer.from([1, 0, 1]), Buffer.alloc(bytes, 7))
const RSA = rsa(385)
const ECDSA = keyData('ecdsa-sha2-nistp256', 'nistp256', Buffer.alloc(65, 4))
const TOKEN = `sk-ssh-ed25519@openssh.com ${keyData('sk-ssh-ed25519@openssh.com', Buffer.alloc(32, 1), 'ssh:')}`
const rfc4716 = (data: string, ...headers: string[]) =>
  ['---- BEGIN SSH2 PUBLIC KEY ----', ...headers, ...(data.match(/.{1,64}/g) ?? []), '---- END SSH2 PUBLIC KEY ----']
    .map(line => `${line}\r\n`)
    .join('')

test.each([
  KEY,
  TOKEN,
  `ssh-rsa ${RSA}`,
  `ecdsa-sha2-nistp256 ${ECDSA} Ada's laptop (2026)`,
  `from="192.0.2.0/24",no-agent-forwarding ${KEY}`,
  `cert-authority,principals="ada,eve" ${KEY}`,
  String.raw`restrict,command="echo \"ssh-rsa a\" \ b",No-X11-Forwarding ${KEY}`,
])('%s is taken as it is', key => expect(readSshKeys(key)).toEqual({ keys: [key], problem: undefined }))

test.each([
  ['tabs', KEY.replaceAll(' ', '\t'), [KEY]],
  ['several and non-breaking spaces', `  ssh-ed25519  ${DATA}\u00a0ada@example.org `, [KEY]],
  ['a byte order mark, comments and a duplicate', `\ufeff# laptop\r\n${KEY}\r\n\r\n${TOKEN}\r\n${KEY}`, [KEY, TOKEN]],
  ['missing padding', `ecdsa-sha2-nistp256 ${ECDSA.replace(/=+$/, '')}`, [`ecdsa-sha2-nistp256 ${ECDSA}`]],
  ['the format of PuTTYgen', rfc4716(DATA, 'Comment: "ada@example.org"'), [KEY]],
  ['continued headers', rfc4716(RSA, 'Subject: ada', 'Comment: 3072-bit \\', 'RSA'), [`ssh-rsa ${RSA} 3072-bit RSA`]],
  ['that format from a web page', rfc4716(DATA).replaceAll(' ', '\u00a0'), [`ssh-ed25519 ${DATA}`]],
  ['both formats', `${rfc4716(ECDSA)}${KEY}`, [`ecdsa-sha2-nistp256 ${ECDSA}`, KEY]],
])('keys with %s are normalised', (_, text, keys) => {
  expect(readSshKeys(text)).toEqual({ keys, problem: undefined })
  expect(SshKeys.parse([text])).toEqual(keys)
})

test.each([
  ['cut off', `ssh-ed25519 ${DATA.slice(0, 56)}`, /incomplete or damaged/],
  ['cut off after a field', `ssh-rsa ${keyData('ssh-rsa', 'abc')}`, /incomplete or damaged/],
  ['wrapped with a space', `ssh-rsa ${RSA.slice(0, 72)} ${RSA.slice(72)}`, /incomplete or damaged/],
  ['wrapped over lines', `${KEY}\nssh-rsa ${RSA.slice(0, 72)}\n${RSA.slice(72)}`, /^Key 2 is incomplete/],
  ['of another type', `ssh-rsa ${DATA}`, /incomplete or damaged/],
  ['cut off, from PuTTYgen', rfc4716(RSA.slice(0, 128)), /incomplete or damaged/],
  ['too short', `ssh-rsa ${rsa(97)}`, /1024 bits/],
  ['from known_hosts', `host.example ${KEY}`, /no option of authorized_keys/],
  ['with a misspelt option', `no-ptty ${KEY}`, /no option of authorized_keys/],
  ['joined with the next', `${KEY} ${TOKEN}`, /second key/],
  ['a certificate', `ssh-ed25519-cert-v01@openssh.com ${DATA}`, /certificate/],
  ['private', `-----BEGIN OPENSSH ${'PRIVATE'} KEY-----\nb3Blbn`, /private key/],
  ['private, from PuTTYgen', 'PuTTY-User-Key-File-3: ssh-ed25519\nEncryption: none', /private key of PuTTY/],
  ['in PEM format', '-----BEGIN PUBLIC KEY-----\nMCow', /ssh-keygen -i -m PKCS8/],
  ['a fingerprint', 'SHA256:47DEQpj8HBSa', /^This is not a public key/],
])('a key that is %s is refused', (_, text, problem) => {
  expect(SshKeys.safeParse([text]).error?.issues).toMatchObject([
    { path: [0], message: expect.stringMatching(problem) },
  ])
})

test('keys with options are stored apart from those that earlier versions read', () => {
  const keys = [KEY, `restrict ${TOKEN}`]
  expect(storedSshKeys(keys)).toEqual({ sshKeys: [KEY], sshKeysWithOptions: [`restrict ${TOKEN}`] })
  expect(sshKeysOf(storedSshKeys(keys))).toEqual(keys)
  expect(storedSshKeys([KEY])).toStrictEqual({ sshKeys: [KEY] })
})
