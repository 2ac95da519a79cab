import { scryptSync } from 'node:crypto'
import { zstdDecompressSync } from 'node:zlib'
import type { Backend, StoredFile } from '../backends/backend.ts'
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

export const idOf = ({ name }: Pick<StoredFile, 'name'>): string => name.slice(name.lastIndexOf('/') + 1)

async function filesIn(backend: Backend, folder: Folder): Promise<StoredFile[]> {
  return (await Array.fromAsync(backend.list(folder))).filter(({ name }) => isId(name.slice(folder.length + 1)))
}

const idsIn = async (backend: Backend, folder: Folder) => (await filesIn(backend, folder)).map(idOf)

/** Reads a file that is named after its hash. A second attempt keeps a faulty download from passing for damage. */
export async function readChecked(backend: Backend, name: string): Promise<Buffer | 'missing' | 'damaged'> {
  for (let attempt = 0; attempt < 2; attempt++) {
    const bytes = await backend.get(name)
    if (bytes === undefined) return 'missing'
    if (sha256([bytes]) === idOf({ name })) return bytes
  }
  return 'damaged'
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

async function unlock(backend: Backend, passphrase: string, known: UnlockedKey | undefined) {
  const files = await idsIn(backend, 'keys')
  if (files.length === 0) throw failure('foreign', 'it is not a restic repository, or has lost its keys')
  let isDamaged = false
  for (const file of known !== undefined && files.includes(known.file) ? [known.file] : files.slice(0, MAX_KEY_FILES)) {
    // Also one that is known: without it, no other host could read the backups.
    const bytes = await readChecked(backend, `keys/${file}`)
    if (typeof bytes === 'string') {
      isDamaged = true
      continue
    }
    const key = file === known?.file ? known.key : masterKeyIn(bytes, passphrase)?.toString('base64')
    if (key !== undefined) return { unlocked: { file, key }, keyFile: bytes }
  }
  throw isDamaged ? failure('damaged', 'its key file') : failure('wrong_passphrase')
}

/** All that is needed to write and read packs. */
export interface PackAccess {
  key: Key
  backend: Pick<Backend, 'put' | 'get'>
}

/** A restic repository of version 2, and its files that hold JSON. They are authenticated, so their shape is trusted. */
export class OpenRepository {
  readonly id: string
  readonly backend: Backend
  readonly unlocked: UnlockedKey
  readonly key: Key
  /** The config and the key file, by name. */
  readonly openedWith: Record<string, Buffer>
  writtenBytes = 0

  private constructor(backend: Backend, unlocked: UnlockedKey, config: Buffer, keyFile: Buffer) {
    this.backend = backend
    this.unlocked = unlocked
    this.key = fromBase64(unlocked.key)
    this.openedWith = { config, [`keys/${unlocked.file}`]: keyFile }
    const { version, id } = this.decode<{ version: number; id: string }>('config', config)
    if (version !== FORMAT_VERSION) throw failure('foreign', `its restic repository has version ${version}, not 2`)
    this.id = id
  }

  static async open(backend: Backend, passphrase: string, known?: UnlockedKey): Promise<OpenRepository> {
    const config = await backend.get('config')
    if (config === undefined) throw failure('no_repository')
    const { unlocked, keyFile } = await unlock(backend, passphrase, known)
    return new OpenRepository(backend, unlocked, config, keyFile)
  }

  ids(folder: Folder): Promise<string[]> {
    return idsIn(this.backend, folder)
  }

  files(folder: Folder): Promise<StoredFile[]> {
    return filesIn(this.backend, folder)
  }

  /** Undefined when it is missing. */
  async load<T>(folder: Folder, id: string): Promise<T | undefined> {
    const name = `${folder}/${id}`
    const bytes = isId(id) ? await readChecked(this.backend, name) : 'missing'
    if (bytes === 'damaged') throw failure('damaged', name)
    return bytes === 'missing' ? undefined : this.decode<T>(name, bytes)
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
