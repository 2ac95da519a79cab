/**
 * Signs with the private keys in keys/, or with those that the variables UPDATE_KEY, UPDATE_SIGNER and SECURE_BOOT_KEY lead
 * to (docs/releasing.md).
 */
import { execFileSync } from 'node:child_process'
import { createPrivateKey } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  publicKeysIn,
  type Signer,
  signatureOf,
  signedBy,
  type UpdateKeys,
  without,
} from '../mgmt/src/core/lib/signatures.ts'
import {
  ROOT,
  SECURE_BOOT_CERTIFICATE,
  SECURE_BOOT_KEY,
  SPARE_PUBLIC_KEY,
  shown,
  UPDATE_KEY,
  UPDATE_PUBLIC_KEY,
  WITHDRAWN_KEYS,
} from './paths.ts'

const SIGNATURE_BYTES = 64

const isUri = (key: string) => key.startsWith('pkcs11:')

function existing(key: string, advice: string): string {
  if (!existsSync(key)) throw new Error(`${shown(key)} is missing; if the private key is elsewhere, set ${advice}`)
  return key
}

/** The program gets the message on its standard input, and prints the signature. */
function signWith(program: string, message: Buffer): Buffer {
  const signature = execFileSync(program, { input: message, stdio: ['pipe', 'pipe', 'inherit'] })
  if (signature.length === SIGNATURE_BYTES) return signature
  throw new Error(`${program} printed ${signature.length} bytes, but an Ed25519 signature has ${SIGNATURE_BYTES}`)
}

function keysInFile(path: string): UpdateKeys['trusted'] {
  const text = existsSync(path) ? readFileSync(path, 'utf8') : ''
  const keys = publicKeysIn(text)
  if (keys.length !== text.split('-----BEGIN').length - 1 || (keys.length === 0 && text.trim() !== ''))
    throw new Error(`${shown(path)} must contain only Ed25519 public keys in PEM format`)
  return keys
}

/** The keys of an image that is built now. */
export function imageKeys(): UpdateKeys {
  const withdrawn = keysInFile(WITHDRAWN_KEYS)
  return { trusted: without([UPDATE_PUBLIC_KEY, SPARE_PUBLIC_KEY].flatMap(keysInFile), withdrawn), withdrawn }
}

/** Signs updates, extensions, checksums and the feed. Throws instead of returning a signature that the image would refuse. */
export function updateSigner(): (message: Buffer) => Buffer {
  const program = process.env.UPDATE_SIGNER
  const key = program || existing(process.env.UPDATE_KEY || UPDATE_KEY, 'UPDATE_KEY or UPDATE_SIGNER')
  const signer: Signer = program ? message => signWith(program, message) : createPrivateKey(readFileSync(key))
  return message => {
    const signature = signatureOf(message, signer)
    const kind = signedBy(message, signature, imageKeys())
    if (kind === 'withdrawn') throw new Error(`the key of ${shown(key)} is withdrawn; sign with the spare key`)
    if (kind === 'unknown') throw new Error(`the key of ${shown(key)} is neither keys/update.pub nor keys/spare.pub`)
    return signature
  }
}

function secureBootKey(): string {
  const key = process.env.SECURE_BOOT_KEY || SECURE_BOOT_KEY
  if (!isUri(key)) return existing(key, 'SECURE_BOOT_KEY')
  if (key.includes('pin-value=')) throw new Error('SECURE_BOOT_KEY would put the PIN into logs; use pin-source=FILE')
  // The sandbox of mkosi shows no other directory of this machine.
  if (!process.env.P11_KIT_SERVER_ADDRESS?.startsWith('unix:path=/run/'))
    throw new Error('for a pkcs11: URI, set P11_KIT_SERVER_ADDRESS to unix:path= and a socket below /run')
  return key
}

/** Throws when an image cannot be signed, or would accept no update. */
export function requireKeys(): void {
  secureBootKey()
  if (imageKeys().trusted.length === 0) throw new Error('keys/withdrawn.pub withdraws every update key of the image')
}

/** Signs a program for Secure Boot. */
export function signForFirmware(input: string, output: string): void {
  const key = secureBootKey()
  execFileSync(
    join(ROOT, 'scripts/tool.sh'),
    [
      ...['/usr/lib/systemd/systemd-sbsign', 'sign', '--certificate', SECURE_BOOT_CERTIFICATE, '--private-key', key],
      ...['--private-key-source', isUri(key) ? 'provider:pkcs11' : 'file', '--output', output, input],
    ],
    { stdio: ['inherit', 'ignore', 'pipe'] },
  )
}
