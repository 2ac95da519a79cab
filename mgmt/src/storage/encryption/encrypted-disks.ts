import { randomBytes } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { diskWithId, requireBlank } from '../disks/disk.rules.ts'
import type { EncryptionDriver, LuksDisk } from './encryption.driver.ts'
import { hostNotEncrypted, poolLocked, wrongPassphrase } from './encryption.rules.ts'
import type { HostKeys } from './host-keys.ts'
import { HOST_SLOT, replaceHostKey, replacePassphrase, verify } from './key-slots.ts'

/** The host functions that encrypted pools depend on. */
export interface Encryption {
  driver: EncryptionDriver
  keys: HostKeys
}

/** Key management for a pool. A wrong passphrase throws `verification_failed`. */
export interface PoolKeys {
  verify(passphrase: string): Promise<void>
  unlock(passphrase: string): Promise<void>
  changePassphrase(passphrase: string, next: string): Promise<void>
  unlocksAutomatically(): Promise<boolean>
  /** Throws `illegal_state` when it is to be enabled on a host that is not encrypted. */
  unlockAutomatically(passphrase: string, isEnabled: boolean): Promise<void>
}

const SAVE_RETRY_MS = 60_000

const missing = () => new ApiError('unavailable', 'A disk of this pool is missing. Reconnect it.')
const damagedHeader = (isShared: boolean) =>
  `The encryption header of a disk is damaged. Its VMs keep running, but it cannot be unlocked again. ${isShared ? 'Restore the header from the copy on a host, as the manual says' : 'Migrate their disks to another pool'} before a host reboots.`
/** Unicode normalisation: keyboards produce an accented letter as one character or as two. */
const typed = (passphrase: string) => passphrase.normalize('NFC')

/**
 * The disks with the `label` of a pool. `disconnect` ends the use of their devices. A pool that `isShared` always has a
 * key, because no user can unlock a host that takes over its VMs.
 */
export function encryptedDisks(
  { driver, keys }: Encryption,
  { id, label, isShared = false }: { id: string; label: string; isShared?: boolean },
  disconnect: () => Promise<void>,
) {
  /** The devices of the last successful connection. */
  let connected: LuksDisk[] = []
  const all = async () => (await driver.list()).filter(disk => disk.label === label)
  const current = async () => {
    const disks = await all()
    if (disks.length === 0) throw missing()
    return disks
  }

  /** One change at a time: two would take the same slot, or create the same device. */
  const inTurn = inTurns()

  const removeStale = async (disk: LuksDisk) => {
    try {
      await disconnect()
      await driver.lock(disk, 'now')
    } catch (cause) {
      const message = 'A disk of this pool was disconnected while it was in use. Force off its VMs, or reboot the host.'
      throw new ApiError('in_use', message, { cause })
    }
  }

  const unlockWith = (secret: string, slot?: number) =>
    inTurn(async () => {
      for (const disk of (await current()).filter(({ isUnlocked }) => !isUnlocked)) {
        if (await driver.isStale(disk)) await removeStale(disk)
        if (!(await driver.unlock(disk, secret, slot))) return false
      }
      return true
    })

  /** Whether the stored key unlocks the headers that these disks have now. */
  const opens = async (disks: readonly LuksDisk[]) => {
    const key = await keys.read(id)
    if (key === undefined || disks.length === 0) return false
    const slots = await Promise.all(disks.map(disk => driver.slotOf(disk, key)))
    return !slots.includes(undefined)
  }
  let isSaved = false
  let failedSave: { reason: string; at: number } | undefined
  /** Never rejects: the pool works without a copy. */
  const saveHeaders = async (disks: readonly LuksDisk[]) => {
    try {
      if (isSaved || !(await opens(disks))) return
      for (const disk of disks) await driver.saveHeader(disk, id)
      isSaved = true
      failedSave = undefined
    } catch (error) {
      failedSave = { reason: error instanceof Error ? error.message : String(error), at: Date.now() }
    }
  }

  const requireHostEncrypted = async () => {
    if (!(await driver.isPartitionEncrypted('state'))) throw hostNotEncrypted()
  }

  const poolKeys: PoolKeys = {
    verify: passphrase => inTurn(async () => await verify(driver, await current(), typed(passphrase))),
    async unlock(passphrase) {
      // Verified even when the pool is unlocked: a user who tests a wrong passphrase must get an error.
      if ((await current()).every(({ isUnlocked }) => isUnlocked)) return await poolKeys.verify(passphrase)
      if (!(await unlockWith(typed(passphrase)))) throw wrongPassphrase()
    },
    changePassphrase: (passphrase, next) =>
      inTurn(async () => {
        isSaved = false
        await replacePassphrase(driver, await current(), typed(passphrase), typed(next))
      }),
    unlocksAutomatically: async () => (await keys.read(id)) !== undefined,
    unlockAutomatically: (passphrase, isEnabled) =>
      inTurn(async () => {
        // Other hosts depend on the key that it has.
        if (isShared && (await opens(await current()))) return
        if (isEnabled && !isShared) await requireHostEncrypted()
        const key = isEnabled ? randomBytes(32).toString('hex') : undefined
        isSaved = false
        // The file exists only while all disks have its key.
        await keys.remove(id)
        await replaceHostKey(driver, await current(), typed(passphrase), key)
        if (key !== undefined) await keys.write(id, key)
      }),
  }

  const lock = (when: 'now' | 'later') =>
    inTurn(async () => {
      for (const disk of [...(await all()), ...connected.splice(0)]) await driver.lock(disk, when)
      isSaved = false
      // Otherwise the copy may be the only way to its data.
      if (isShared && (await opens(await all()).catch(() => false))) await driver.removeHeader(id)
    })

  return {
    ...poolKeys,
    exist: async () => (await all()).length > 0,
    devices: async () => (await all()).filter(({ isUnlocked }) => isUnlocked).map(driver.deviceOf),

    /**
     * Encrypts and unlocks blank disks, or the `mirrors` that were made of them, and returns their devices. Continues
     * an attempt that was interrupted.
     */
    add: (ids: readonly string[], passphrase: string, signal: AbortSignal, mirrors?: readonly string[]) =>
      inTurn(async () => {
        const [disks, own, key] = [await driver.disks(), await all(), await keys.read(id)]
        const ownAt = (path: string | undefined) => own.find(disk => disk.path === path)
        const { sectorBytes = 512 } = diskWithId(disks, ids[0] ?? '') ?? {}
        const chosen =
          mirrors?.map(path => ownAt(path) ?? { path, sectorBytes }) ??
          [...new Set(ids)].map(each => ownAt(diskWithId(disks, each)?.path) ?? requireBlank(disks, each))
        const devices: string[] = []
        for (const each of chosen) {
          signal.throwIfAborted()
          const disk = 'label' in each ? each : await driver.format(each, label, typed(passphrase))
          if (key !== undefined) await replaceHostKey(driver, [disk], typed(passphrase), key)
          if (!disk.isUnlocked && !(await driver.unlock(disk, typed(passphrase)))) throw wrongPassphrase()
          devices.push(driver.deviceOf(disk))
        }
        connected = (await all()).filter(({ isUnlocked }) => isUnlocked)
        return devices
      }),

    /** Unlocks them with the key of the host, if there is one. Throws `unavailable` while they are locked. */
    async connect(): Promise<void> {
      // Another host may have encrypted it, of which this one is not told.
      if (isShared && (await all()).length === 0) await driver.rereadSanDisks()
      const disks = await current()
      if (disks.some(({ isUnlocked }) => !isUnlocked)) {
        const key = await keys.read(id)
        if (key === undefined || !(await unlockWith(key, HOST_SLOT))) throw poolLocked()
      }
      connected = disks
      if (isShared) await saveHeaders(disks)
    },

    /** Says so when a header is damaged, or when this host has no current copy of that of a shared disk. */
    async headerProblem(): Promise<string | undefined> {
      for (const disk of connected) if (!(await driver.hasHeader(disk))) return damagedHeader(isShared)
      const reason = failedSave?.reason
      return reason && `This host cannot keep a copy of the disk's header, and tries again every minute: ${reason}`
    },

    /**
     * Throws `unavailable` for a disk that was disconnected: its mapped device remains, so the pool would not notice.
     */
    async requireConnected(): Promise<void> {
      for (const disk of connected) if (!(await driver.isConnected(disk))) throw missing()
    },

    async grow(): Promise<void> {
      if (failedSave !== undefined && Date.now() - failedSave.at >= SAVE_RETRY_MS) await saveHeaders(connected)
      for (const disk of connected) if (await driver.hasHeader(disk)) await driver.grow(disk)
    },

    lock,

    /** Locks them, and deletes the key of the host. Their content stays. */
    async forget(): Promise<void> {
      await lock('later')
      await keys.remove(id)
    },

    erase: () =>
      inTurn(async () => {
        for (const disk of await all()) {
          await driver.lock(disk, 'now')
          await driver.erase(disk)
        }
        await driver.removeHeader(id)
      }),
  }
}
