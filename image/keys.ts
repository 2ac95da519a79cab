/**
 * `make keys`: creates the key pairs for images, once. One signs updates, and a spare one can replace it: an installed
 * image only accepts those two. The third signs everything that firmware boots with Secure Boot. A build needs only
 * the public halves in keys/; docs/releasing.md says where the private ones can be.
 */
import { createHash, generateKeyPairSync, type KeyObject, X509Certificate } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { mkdir, rename, rm, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { publicKeysIn } from '../mgmt/src/core/lib/signatures.ts'
import {
  BUILD_KEYS_MARK,
  SECURE_BOOT_CERTIFICATE,
  SECURE_BOOT_KEY,
  SPARE_KEY,
  SPARE_PUBLIC_KEY,
  shown,
  UPDATE_KEY,
  UPDATE_PUBLIC_KEY,
  WITHDRAWN_KEYS,
} from './paths.ts'
import { program } from './qemu/program.ts'
import type { Fingerprints } from './release/releases.ts'

const KEYS = dirname(UPDATE_KEY)
/** Firmware ignores the dates, but other tools check them. */
const CERTIFICATE_DAYS = 7300

async function makeUpdateKeys(secret: string, open: string): Promise<void> {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519')
  await writeFile(`${secret}.new`, privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 })
  await writeFile(`${open}.new`, publicKey.export({ type: 'spki', format: 'pem' }))
}

/** All UEFI firmware supports RSA with 2048 bits. */
async function makeSecureBootKeys(secret: string, open: string): Promise<void> {
  await writeFile(`${secret}.new`, '', { mode: 0o600 })
  await program('openssl', [
    ...['req', '-x509', '-newkey', 'rsa:2048', '-sha256', '-noenc', '-days', String(CERTIFICATE_DAYS)],
    ...['-subj', '/CN=LimiQuantix Secure Boot/', '-keyout', `${secret}.new`, '-out', `${open}.new`],
  ])
}

const PAIRS = [
  { secret: UPDATE_KEY, open: UPDATE_PUBLIC_KEY, make: makeUpdateKeys },
  { secret: SPARE_KEY, open: SPARE_PUBLIC_KEY, make: makeUpdateKeys },
  { secret: SECURE_BOOT_KEY, open: SECURE_BOOT_CERTIFICATE, make: makeSecureBootKeys },
]

/** The pairs whose public half is missing. A private key may be missing, because it can be kept elsewhere. */
const missingKeys = () => PAIRS.filter(({ open }) => !existsSync(open))

/** Undefined while a public key is missing. */
export function fingerprints(): Fingerprints | undefined {
  const sha256 = (bytes: Buffer) => createHash('sha256').update(bytes).digest('hex')
  const ofKey = (key: KeyObject) => sha256(key.export({ type: 'spki', format: 'der' }))
  const inFile = (path: string) => (existsSync(path) ? publicKeysIn(readFileSync(path, 'utf8')).map(ofKey) : [])
  const [[update], [spare]] = [inFile(UPDATE_PUBLIC_KEY), inFile(SPARE_PUBLIC_KEY)]
  if (update === undefined || spare === undefined || !existsSync(SECURE_BOOT_CERTIFICATE)) return undefined
  const secureBoot = sha256(new X509Certificate(readFileSync(SECURE_BOOT_CERTIFICATE)).raw)
  return { update, spare, secureBoot, withdrawn: inFile(WITHDRAWN_KEYS) }
}

/** Creates missing keys. Returns whether there were any. */
export async function ensureKeys(): Promise<boolean> {
  const missing = missingKeys()
  await mkdir(KEYS, { recursive: true, mode: 0o700 })
  if (missing.length > 0) await writeFile(BUILD_KEYS_MARK, 'To release with these keys, run make keys.\n')
  for (const { secret, open, make } of missing) {
    if (existsSync(secret)) throw new Error(`${shown(open)} is missing; restore it, or remove ${shown(secret)}`)
    await rm(`${secret}.new`, { force: true })
    await make(secret, open)
    for (const path of [secret, open]) await rename(`${path}.new`, path)
  }
  return missing.length > 0
}

if (import.meta.main) {
  const made = await ensureKeys()
  await rm(BUILD_KEYS_MARK, { force: true })
  console.log(`==> ${made ? 'created' : 'found'} keys in ${KEYS}, for signing updates and boot images; back them up`)
}
