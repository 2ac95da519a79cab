import { randomBytes } from 'node:crypto'
import { readText, replaceFile } from '../../system/files/files.ts'
import { inTurns } from '../lib/in-turn.ts'
import { type DataKey, dataKey, KEY_BYTES, type Keyring } from './envelope.ts'

export interface HostKeyring extends Keyring {
  /** Adds a key, which becomes the active one. */
  rotate(): Promise<void>
  isRetired(id: string): boolean
  rotatedAt(): string | null
}

const LINE = /^([0-9a-f]{64}) (\d{4}-\d\d-\d\dT[\d:.]+Z)$/gm

/**
 * The keys of a host's own store, which never leave the host. The file has a line for each, the active one first.
 * Earlier keys stay, so that no crash or concurrent write can leave a secret without its key; so do damaged lines.
 */
export async function openHostKeyring(path: string): Promise<HostKeyring> {
  const inTurn = inTurns()
  let text = (await readText(path)) ?? ''
  const parse = () =>
    Array.from(text.matchAll(LINE), ([, hex = '', at = '']) => ({ ...dataKey(Buffer.from(hex, 'hex')), at }))
  let keys = parse()

  const add = async (): Promise<DataKey> => {
    const bytes = randomBytes(KEY_BYTES)
    const next = `${bytes.toString('hex')} ${new Date().toISOString()}\n${text}`
    await replaceFile(path, next, 0o600)
    text = next
    keys = parse()
    return dataKey(bytes)
  }
  const active = () => inTurn(async () => keys[0] ?? (await add()))
  return {
    active,
    find: id => keys.find(key => key.id === id),
    async rotate() {
      // The first key is created on demand, and does not count as a rotation.
      await active()
      await inTurn(add)
    },
    isRetired: id => id !== keys[0]?.id,
    rotatedAt: () => (keys[1] && keys[0]?.at) ?? null,
  }
}
