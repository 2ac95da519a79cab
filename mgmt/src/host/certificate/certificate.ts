import { X509Certificate } from 'node:crypto'
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { createSecureContext, type SecureContext } from 'node:tls'
import type { Certificate } from '../../auth/auth.schema.ts'
import type { Core } from '../../core/api/ports.ts'
import { chainOf, isSelfSigned, readCertificates, readPrivateKey, subjectOf } from '../../core/lib/certificates.ts'
import { describeCertificate } from './certificate.describe.ts'

/** Self-signed certificates are renewed when they expire sooner than this. */
const RENEW_BEFORE_MS = 30 * 86_400_000
const ORGANISATION = 'O=LimiQuantix'

/**
 * Creates a self-signed certificate: a key and its certificate in PEM, or only a certificate for an existing key file.
 * Implemented by `system/openssl.ts`.
 */
export interface Signer {
  selfSigned(request: {
    commonName: string
    dnsNames: readonly string[]
    addresses: readonly string[]
    keyFile?: string
  }): Promise<string>
}

export interface KeyPair {
  key: string
  /** The server certificate, then its issuers. */
  cert: string
}

/** The service's certificate, in persistent files (mode 0600). */
export interface CertificateStore {
  /**
   * Reads the key pair. Creates one when it is missing, unreadable or self-signed and due for renewal. Uploaded
   * certificates are never replaced automatically, and an unreadable file is kept as a copy.
   */
  load(): Promise<KeyPair>
  /**
   * Called before the service accepts connections: recreates a certificate that was created on this start without the
   * names and addresses that the host has got since.
   */
  complete(): Promise<void>
  /** Creates a self-signed pair without using it. */
  createSelfSigned(): Promise<KeyPair>
  /** Creates a new certificate for the current key, which clients may have pinned, without using it. */
  renew(): Promise<KeyPair>
  describe(): Certificate
  /** For servers that clients know by their certificate; undefined while it is self-signed. */
  trustedContext(): SecureContext | undefined
  /** True when the current certificate is self-signed, and expires soon or is not valid yet. */
  isDue(): boolean
  /** Stores a pair under its fingerprint without using it. */
  stage(pem: string, fingerprint256: string): Promise<void>
  /** Uses a staged pair for new connections, until the process ends. */
  activate(fingerprint256: string): Promise<void>
  /** Makes a staged pair permanent. Idempotent. */
  makePermanent(fingerprint256: string): Promise<void>
  /** Returns to the permanent pair and deletes staged ones. */
  revert(): Promise<void>
  /** Called with each new pair for new connections. */
  onChange(listener: (pair: KeyPair) => void): void
}

/** All addresses that clients may use, including the loopback. */
export function ownAddresses(): string[] {
  const all = Object.values(networkInterfaces()).flatMap(list => list ?? [])
  // Link-local IPv6 addresses need a zone, which certificates do not support.
  const addresses = all
    .filter(({ address }) => !address.toLowerCase().startsWith('fe80:'))
    .map(({ address }) => address)
  return [...new Set(['127.0.0.1', '::1', ...addresses])]
}

async function replaceFile(path: string, text: string): Promise<void> {
  await writeFile(`${path}.new`, text, { mode: 0o600, flush: true })
  await rename(`${path}.new`, path)
}

/** Parses a key pair and orders its chain. Throws a readable message when it cannot be used. */
function parse(text: string): KeyPair {
  const key = readPrivateKey(text)
  const found = chainOf(key, readCertificates(text))
  if (found === undefined) throw new Error('its key matches none of its certificates')
  return { key: String(key.export({ type: 'pkcs8', format: 'pem' })), cert: found.chain.map(String).join('') }
}

/** True for a self-signed certificate that expires soon, or is not valid yet because a clock was ahead. */
function isDue({ cert }: KeyPair): boolean {
  const certificate = new X509Certificate(cert)
  const selfSigned = isSelfSigned(certificate) && subjectOf(certificate).includes(ORGANISATION)
  const { validFromDate, validToDate } = certificate
  return selfSigned && (validFromDate.getTime() > Date.now() || validToDate.getTime() - Date.now() < RENEW_BEFORE_MS)
}

export interface CertificateStoreOptions {
  directory: string
  signer: Signer
  hostName: () => string
  /** Fully qualified domain names of a host, from DNS. */
  fullNames: (name: string, addresses: readonly string[]) => Promise<string[]>
  log: Pick<Core['log'], 'error'>
}

export function certificateStore(options: CertificateStoreOptions): CertificateStore {
  const { directory, signer, hostName, fullNames, log } = options
  let current: KeyPair | undefined
  /** Cached for the current pair: the console reads it every few seconds, and parsing would dominate that. */
  let description: Certificate | undefined
  /** Created by this process. */
  let isNew = false
  const listeners = new Set<(pair: KeyPair) => void>()
  const path = join(directory, 'server.pem')
  const stagedName = (fingerprint256: string) => `aside-${fingerprint256.replaceAll(':', '').toLowerCase()}.pem`
  const staged = (fingerprint256: string) => join(directory, stagedName(fingerprint256))

  const use = (pair: KeyPair) => {
    current = pair
    description = undefined
    for (const listener of listeners) listener(pair)
    return pair
  }
  const read = async (from: string) => parse(await readFile(from, 'utf8'))
  const write = async (to: string, pem: string) => {
    await mkdir(directory, { recursive: true, mode: 0o700 })
    await replaceFile(to, pem)
  }

  const request = async () => {
    const [name, addresses] = [hostName(), ownAddresses()]
    const full = await fullNames(name, addresses)
    return { commonName: name, dnsNames: [...new Set([name, ...full, 'localhost'])], addresses }
  }
  const createSelfSigned = async (): Promise<KeyPair> => parse(await signer.selfSigned(await request()))
  const renew = async (): Promise<KeyPair> => {
    const { key } = await read(path)
    return parse(`${key}${await signer.selfSigned({ ...(await request()), keyFile: path })}`)
  }

  /** The permanent pair; undefined when there is none. An unusable file is kept, because it may be the only copy. */
  const stored = async (): Promise<KeyPair | undefined> => {
    try {
      return await read(path)
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined
      const copy = join(directory, `unreadable-${Date.now()}.pem`)
      await rename(path, copy)
      log.error(
        { err: error, kept: copy },
        'the TLS certificate cannot be read: it was kept, and a self-signed one is used',
      )
      return undefined
    }
  }

  const last = async (pair: KeyPair): Promise<KeyPair> => {
    // In one file, so that key and certificate always match.
    await write(path, `${pair.key}${pair.cert}`)
    return use(pair)
  }

  const discardStaged = async () => {
    const names = await readdir(directory).catch(() => [])
    for (const name of names.filter(name => /^aside-[0-9a-f]+\.pem$/.test(name))) await rm(join(directory, name))
  }

  return {
    createSelfSigned,
    renew,
    async load() {
      const found = await stored()
      isNew = found === undefined
      if (found === undefined) return await last(await createSelfSigned())
      return isDue(found) ? await last(await renew()) : use(found)
    },
    async complete() {
      if (!isNew || current === undefined) return
      isNew = false
      const { dnsNames, addresses } = await request()
      const shown = new X509Certificate(current.cert)
      const lacks = dnsNames.some(name => !shown.checkHost(name)) || addresses.some(address => !shown.checkIP(address))
      if (lacks) await last(await renew())
    },
    describe() {
      if (current === undefined) throw new Error('the certificate was not loaded')
      description ??= describeCertificate(current.cert)
      return description
    },
    trustedContext() {
      if (current === undefined || isSelfSigned(new X509Certificate(current.cert))) return undefined
      return createSecureContext({ ...current, minVersion: 'TLSv1.2' })
    },
    isDue: () => current !== undefined && isDue(current),
    stage: (pem, fingerprint256) => write(staged(fingerprint256), pem),
    async activate(fingerprint256) {
      use(await read(staged(fingerprint256)))
    },
    async makePermanent(fingerprint256) {
      const saved = await read(path).catch(() => undefined)
      const done = saved !== undefined && new X509Certificate(saved.cert).fingerprint256 === fingerprint256
      if (!done) await rename(staged(fingerprint256), path)
      use(await read(path))
      await discardStaged()
    },
    async revert() {
      use(await read(path))
      await discardStaged()
    },
    onChange(listener) {
      listeners.add(listener)
    },
  }
}
