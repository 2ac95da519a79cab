import { randomUUID, scryptSync } from 'node:crypto'
import { basename, dirname } from 'node:path'
import { makeDirectory, readTextNow, replaceFile } from '../../system/files/files.ts'
import type { SimulatedDisks } from '../types/disk/pool.type.sim.ts'
import type { EncryptionDriver, LuksDisk } from './encryption.driver.ts'

interface Header {
  diskId: string
  path: string
  uuid: string
  label: string
  /** Hashes of the secrets, by slot. */
  keys: Record<number, string>
}

const CONTENT = 'crypto_LUKS'
const hashOf = ({ uuid }: Pick<Header, 'uuid'>, secret: string) =>
  scryptSync(secret, uuid, 16, { N: 1024 }).toString('hex')

/** Headers of simulated disks, kept in `file`. A restart of the service locks them, as a reboot does. */
export function createSimEncryption(disks: SimulatedDisks, file: string): EncryptionDriver {
  let headers: Header[] = JSON.parse(readTextNow(file) ?? '[]')
  for (const { diskId, label } of headers) disks.fill(diskId, CONTENT, label)
  const unlocked = new Set<string>()

  const save = async () => {
    await makeDirectory(dirname(file), 0o755)
    await replaceFile(file, JSON.stringify(headers))
  }
  const isThere = (header: Pick<Header, 'path'>) =>
    disks.now().some(({ path, content }) => path === header.path && content === CONTENT)
  const keysOf = (disk: LuksDisk) => headers.find(({ uuid }) => uuid === disk.uuid)?.keys ?? {}
  const slots = (disk: LuksDisk) => Object.keys(keysOf(disk)).map(Number)
  const slotOf = (disk: LuksDisk, secret: string) =>
    slots(disk).find(slot => keysOf(disk)[slot] === hashOf(disk, secret))

  return {
    disks: async () => disks.now(),
    list: async () =>
      headers.filter(isThere).map(({ path, uuid, label }) => ({ path, uuid, label, isUnlocked: unlocked.has(uuid) })),
    // Both cases can be seen then: a key that the host keeps, and a pool without encryption.
    isPartitionEncrypted: async name => name === 'state',
    deviceOf: ({ uuid }) => `/dev/mapper/lqx-${uuid}`,

    async format(disk, label, passphrase) {
      const made = { path: disk.path, uuid: randomUUID(), label }
      const header = { ...made, diskId: basename(disk.path), keys: { 0: hashOf(made, passphrase) } }
      headers = [...headers.filter(({ path }) => path !== disk.path), header]
      disks.fill(header.diskId, CONTENT, label)
      await save()
      return { ...made, isUnlocked: false }
    },

    async unlock(disk, secret) {
      if (slotOf(disk, secret) === undefined) return false
      unlocked.add(disk.uuid)
      return true
    },
    isStale: async () => false,
    lock: async ({ uuid }) => void unlocked.delete(uuid),
    isConnected: async disk => isThere(disk),
    hasHeader: async disk => isThere(disk),
    // Simulated disks never change their size.
    grow: async () => {},
    rereadSanDisks: async () => {},
    saveHeader: async () => {},
    removeHeader: async () => {},
    slots: async disk => slots(disk),
    slotOf: async (disk, secret) => slotOf(disk, secret),

    async addKey(disk, passphrase, { secret, slot }) {
      if (slotOf(disk, passphrase) === undefined) throw new Error('No key available with this passphrase.')
      if (slots(disk).includes(slot)) throw new Error(`Key slot ${slot} is full.`)
      keysOf(disk)[slot] = hashOf(disk, secret)
      await save()
    },

    async removeKey(disk, slot) {
      delete keysOf(disk)[slot]
      await save()
    },

    async erase(disk) {
      for (const { diskId, uuid } of headers) if (uuid === disk.uuid) disks.fill(diskId, null)
      headers = headers.filter(({ uuid }) => uuid !== disk.uuid)
      await save()
    },
  }
}
