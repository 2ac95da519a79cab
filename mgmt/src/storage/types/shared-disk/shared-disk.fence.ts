import { createHash } from 'node:crypto'
import { rereadCacheMode, workingPaths } from '../../../system/disks/scsi.ts'
import * as pr from '../../../system/disks/sg-persist.ts'
import type { PoolFence } from '../../fencing/fence.port.ts'

/** "LQ", which tells our keys from those of other products. */
const PREFIX = '0x4c51'
export const reservationKeyOf = (hostId: string): string =>
  `${PREFIX}${createHash('sha256').update(hostId).digest('hex').slice(0, 12)}`

const isOurs = ({ key, isForRegistrants }: pr.Reservation) => isForRegistrants && key.startsWith(PREFIX)

function explain(cause: unknown): Error {
  if (pr.isUnsupported(cause))
    return new Error('The disk does not support SCSI-3 persistent reservations. Enable them on the storage system.', {
      cause,
    })
  return new Error('The disk has rejected a reservation command, or is not responding. Check its paths.', { cause })
}

/** A path may have failed without the kernel knowing yet. */
async function onAnyPath<T>(disk: string, command: (path: string) => Promise<T>): Promise<T> {
  let failure = new Error(
    'This host has no working iSCSI, Fibre Channel or SAS path to the disk. NVMe disks cannot be used for fencing.',
  )
  for (const path of await workingPaths(disk)) {
    try {
      return await command(path)
    } catch (error) {
      failure = explain(error)
    }
  }
  throw failure
}

/** Throws for the reservation of another product. */
async function isReserved(disk: string): Promise<boolean> {
  const found = await onAnyPath(disk, pr.readReservation)
  if (found === undefined || isOurs(found)) return found !== undefined
  throw new Error(`Another system has reserved the disk (key ${found.key}). Clear that on the storage system.`)
}

async function release(disk: string, key: string): Promise<void> {
  const keys = await onAnyPath(disk, pr.readKeys)
  const held = await onAnyPath(disk, pr.readReservation)
  if (held === undefined ? !keys.some(each => each.startsWith(PREFIX)) : !isOurs(held)) return
  await onAnyPath(disk, path => pr.register(path, key).then(() => pr.clear(path, key)))
}

/** For a disk that no pool uses any more. Many disks have no reservations, and one that remains fails the next write. */
export async function releaseLeftovers(disks: readonly { path: string }[], hostId: string): Promise<void> {
  for (const { path } of disks) await release(path, reservationKeyOf(hostId)).catch(() => {})
}

/**
 * Fencing by SCSI-3 persistent reservations. `attached` returns the disks of the pool without accessing them.
 * `requireNamed` throws on a host that has left the cluster that uses them.
 */
export function reservationFence(
  hostId: string,
  attached: () => readonly string[],
  requireNamed: () => Promise<void>,
): PoolFence {
  const key = reservationKeyOf(hostId)
  const disks = () => {
    if (attached().length === 0) throw new Error('The pool is offline.')
    return attached()
  }
  const paths = async () => (await Promise.all(disks().map(disk => workingPaths(disk)))).flat()

  return {
    method: 'scsi-reservation',
    keys: async () => [{ key }],
    check: async () => void (await Promise.all(disks().map(isReserved))),

    async revoke(others) {
      for (const disk of disks()) {
        // It also fails for a key that is already gone, so only the readings count.
        for (const other of others) await onAnyPath(disk, path => pr.preempt(path, key, other)).catch(() => {})
        const [keys, isHeld] = await Promise.all([onAnyPath(disk, pr.readKeys), isReserved(disk)])
        if (!isHeld) throw new Error('The disk has lost its reservation.')
        if (keys.some(each => others.includes(each))) throw new Error('The disk has kept the key of the host.')
      }
    },

    reservations: {
      paths,
      async isRegistered() {
        // A path that does not respond cannot be registered either.
        const found = await Promise.all((await paths()).map(path => pr.isRegistered(path, key).catch(explain)))
        if (found.length > 0 && found.every(each => each instanceof Error)) throw found[0]
        return !found.includes(false)
      },
      async register() {
        await requireNamed()
        // All commands have to end first: one that arrived later could undo a fencing.
        const results = await Promise.allSettled((await paths()).map(path => pr.register(path, key)))
        for (const disk of disks()) await rereadCacheMode(disk)
        for (const result of results) if (result.status === 'rejected') throw explain(result.reason)
      },
      async reserve(hostIds) {
        for (const disk of disks()) {
          if (await isReserved(disk)) continue
          await requireNamed()
          const keys = await onAnyPath(disk, pr.readKeys)
          const missing = hostIds.filter(id => !keys.includes(reservationKeyOf(id)))
          if (missing.length > 0) return missing
          await onAnyPath(disk, path => pr.reserve(path, key)).catch(async error => {
            // Another host may have been faster.
            if (!(await isReserved(disk))) throw error
          })
        }
        return []
      },
      async release() {
        await requireNamed()
        for (const disk of disks()) await release(disk, key)
      },
    },
  }
}
