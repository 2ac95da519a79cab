/**
 * `make keys`: creates the two key pairs for images, once. One signs updates: an installed image only accepts those
 * with its own key. The other signs everything that firmware boots with Secure Boot. Back up the private keys, and keep
 * them secret.
 */
import { createPrivateKey, generateKeyPairSync, type KeyObject } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { SECURE_BOOT_CERTIFICATE, SECURE_BOOT_KEY, UPDATE_KEY, UPDATE_PUBLIC_KEY } from './paths.ts'
import { program } from './qemu/program.ts'

const KEYS = dirname(UPDATE_KEY)
/** Firmware ignores the dates, but other tools check them. */
const CERTIFICATE_DAYS = 7300

/** True when a pair has to be created. Throws when only half of it exists. */
function isMissing(secret: string, open: string): boolean {
  if (existsSync(secret) === existsSync(open)) return !existsSync(secret)
  throw new Error(`${KEYS} contains only one key of a pair; restore the other, or remove it`)
}

async function makeUpdateKeys(): Promise<void> {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519')
  await writeFile(`${UPDATE_KEY}.new`, privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 })
  await writeFile(UPDATE_PUBLIC_KEY, publicKey.export({ type: 'spki', format: 'pem' }))
  await rename(`${UPDATE_KEY}.new`, UPDATE_KEY)
}

/** All UEFI firmware supports RSA with 2048 bits. */
async function makeSecureBootKeys(): Promise<void> {
  const fresh = `${SECURE_BOOT_KEY}.new`
  await rm(fresh, { force: true })
  await writeFile(fresh, '', { mode: 0o600 })
  await program('openssl', [
    ...['req', '-x509', '-newkey', 'rsa:2048', '-sha256', '-noenc', '-days', String(CERTIFICATE_DAYS)],
    ...['-subj', '/CN=LimiQuantix Secure Boot/', '-keyout', fresh, '-out', SECURE_BOOT_CERTIFICATE],
  ])
  await rename(fresh, SECURE_BOOT_KEY)
}

/** Creates missing keys. Returns whether there were any. */
export async function ensureKeys(): Promise<boolean> {
  const [update, secureBoot] = [
    isMissing(UPDATE_KEY, UPDATE_PUBLIC_KEY),
    isMissing(SECURE_BOOT_KEY, SECURE_BOOT_CERTIFICATE),
  ]
  await mkdir(KEYS, { recursive: true, mode: 0o700 })
  if (update) await makeUpdateKeys()
  if (secureBoot) await makeSecureBootKeys()
  return update || secureBoot
}

/** The key that signs updates and extensions. */
export const signingKey = async (): Promise<KeyObject> => createPrivateKey(await readFile(UPDATE_KEY))

if (import.meta.main) {
  const made = await ensureKeys()
  console.log(`==> ${made ? 'created' : 'found'} keys in ${KEYS}, for signing updates and boot images`)
}
