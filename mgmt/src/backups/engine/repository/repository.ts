import { scryptSync } from 'node:crypto'
import { zstdDecompressSync } from 'node:zlib'
import type { Backend } from '../backends/backend.ts'
import { failure } from '../failure.rules.ts'
import { asSealed, compress, type Key, seal, sha256, unseal } from './crypto.ts'

const FORMAT_VERSION = 2
/** The first byte of a file whose JSON is compressed. */
const COMPRESSED = 2
/** Key files are not authenticated, so their cost is limited: to some 30 times what restic chooses. */
const SCRYPT = { maxmem: 256 * 1024 ** 2, maxWork: 2 ** 26 }
const MAX_KEY_FILES = 20

type Folder = 'index' | 'keys' | 'locks' | 'snapshots'

/** The master key, in base64, and the key file that it came from. With it, the next worker skips scrypt. */
export interface UnlockedKey {
  file: string
  key: string
}

export const isId = (text: string): boolean => /^[0-9a-f]{64}$/.test(text)
export const packName = (id: string): string => `data/${id.slice(0, 2)}/${id}`
const fromBase64 = (text: string) => Buffer.from(text, 'base64')

async function idsIn(backend: Backend, folder: Folder): Promise<string[]> {
  return (await Array.fromAsync(backend.list(folder), ({ name }) => name.slice(folder.length + 1))).filter(isId)
}

function masterKeyIn(keyFile: Buffer, passphrase: string): Key | undefined {
  const { N, r, p, salt, data } = JSON.parse(keyFile.toString())
  if (!(N * r * p <= SCRYPT.maxWork)) return undefined
  const derived = scryptSync(passphrase, fromBase64(salt), 64, { N, r, p, maxmem: SCRYPT.maxmem })
  const plain = unseal(derived, asSealed(fromBase64(data)))
  if (plain === undefined) return undefined
  const { encrypt, mac } = JSON.parse(plain.toString())
  return Buffer.concat([encrypt, mac.k, mac.r].map(fromBase64))
}

async function unlock(backend: Backend, passphrase: string, known: UnlockedKey | undefined): Promise<UnlockedKey> {
  const files = await idsIn(backend, 'keys')
  if (files.length === 0) throw failure('foreign', 'it is not a restic repository, or has lost its keys')
  let isDamaged = false
  for (const file of known !== undefined && files.includes(known.file) ? [known.file] : files.slice(0, MAX_KEY_FILES)) {
    // Also one that is known: without it, no other host could read the backups.
    const bytes = await backend.get(`keys/${file}`)
    if (bytes === undefined || sha256([bytes]) !== file) {
      isDamaged = true
      continue
    }
    const key = file === known?.file ? known.key : masterKeyIn(bytes, passphrase)?.toString('base64')
    if (key !== undefined) return { file, key }
  }
  throw isDamaged ? failure('damaged', 'its key file') : failure('wrong_passphrase')
}

/** A restic repository of version 2, and its files that hold JSON. They are authenticated, so their shape is trusted. */
export class OpenRepository {
  readonly id: string
  readonly backend: Backend
  readonly unlocked: UnlockedKey
  readonly key: Key
  writtenBytes = 0

  private constructor(backend: Backend, unlocked: UnlockedKey, config: Buffer) {
    this.backend = backend
    this.unlocked = unlocked
    this.key = fromBase64(unlocked.key)
    const { version, id } = this.decode<{ version: number; id: string }>('config', config)
    if (version !== FORMAT_VERSION) throw failure('foreign', `its restic repository has version ${version}, not 2`)
    this.id = id
  }

  static async open(backend: Backend, passphrase: string, known?: UnlockedKey): Promise<OpenRepository> {
    const config = await backend.get('config')
    if (config === undefined) throw failure('no_repository')
    return new OpenRepository(backend, await unlock(backend, passphrase, known), config)
  }

  ids(folder: Folder): Promise<string[]> {
    return idsIn(this.backend, folder)
  }

  /** Undefined when it is missing. */
  async load<T>(folder: Folder, id: string): Promise<T | undefined> {
    const name = `${folder}/${id}`
    const bytes = isId(id) ? await this.backend.get(name) : undefined
    if (bytes !== undefined && sha256([bytes]) !== id) throw failure('damaged', name)
    return bytes && this.decode<T>(name, bytes)
  }

  /** Returns its id. */
  async save(folder: Folder, value: object): Promise<string> {
    const plain = Buffer.concat([Buffer.of(COMPRESSED), await compress(Buffer.from(JSON.stringify(value)))])
    const bytes = Buffer.concat(seal(this.key, plain))
    const id = sha256([bytes])
    await this.backend.put(`${folder}/${id}`, [bytes], id)
    this.writtenBytes += bytes.length
    return id
  }

  private decode<T>(name: string, bytes: Buffer): T {
    const plain = unseal(this.key, asSealed(bytes))
    if (plain === undefined) throw failure('damaged', name)
    return JSON.parse((plain[0] === COMPRESSED ? zstdDecompressSync(plain.subarray(1)) : plain).toString())
  }
}
