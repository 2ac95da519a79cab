import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { ErrorBody } from '../../core/api/error-body.ts'
import { DiskFile, type StoredMigration } from '../../model/vms/migration.kind.ts'
import type { MoveChannel } from '../vm.driver.ts'
import type { Migration } from './migration.plan.ts'
import { OUTCOMES } from './switchover.rules.ts'

/**
 * Everything of a migration that another version sees: the records, and the requests between hosts. A cluster is updated
 * by migrating VMs between both versions, and either recovers what the other has recorded. So only optional keys may be
 * added to these formats, and the phase is derived from them.
 */

export function decode(stored: StoredMigration): Migration {
  const {
    hostId,
    from: sourceName,
    start,
    afterFailure = false,
    sentTo,
    copies = {},
    left,
    targetResumes,
    postCopy,
  } = stored
  const hostState = left ?? {}
  if (sentTo === hostId) return { phase: 'resuming', hostId, sourceName, hostState }
  if (sentTo !== undefined)
    return {
      phase: 'sending',
      hostId,
      sourceName,
      hostState,
      targetId: sentTo,
      copies,
      ...(targetResumes && { targetResumes }),
      ...(postCopy && { postCopy }),
    }
  if (left === undefined && start) return { phase: 'starting', hostId, sourceName, afterFailure }
  return { phase: 'defining', hostId, sourceName, hostState, start, afterFailure }
}

export function encode(migration: Migration): StoredMigration {
  const common = { hostId: migration.hostId, from: migration.sourceName, start: false }
  switch (migration.phase) {
    case 'sending': {
      const { targetId: sentTo, hostState: left, copies, targetResumes, postCopy } = migration
      return {
        ...common,
        sentTo,
        left,
        ...(Object.keys(copies).length > 0 && { copies }),
        ...(targetResumes && { targetResumes }),
        ...(postCopy && { postCopy }),
      }
    }
    case 'resuming':
      return { ...common, sentTo: migration.hostId, left: migration.hostState }
    case 'defining': {
      const { start, hostState: left, afterFailure } = migration
      return { ...common, start, left, ...(afterFailure && { afterFailure }) }
    }
    case 'starting':
      return { ...common, start: true, ...(migration.afterFailure && { afterFailure: true }) }
  }
}

/**
 * What the source host asks of the target host: to copy the images in the CD drives, to prepare for a running VM, to
 * resume it, to discard its copy. The connection of `receive` stays open during the migration: only then are channels
 * accepted. The reply to `unlocked` comes when the task that takes the VM over has ended, and `cleanup` deletes the
 * volumes of a failed migration at once.
 * `outcome` ends the session, and tells what has become of the copy.
 * `tunnel` prepares a session for post-copy, and `rejoin` replaces that session.
 */
const REQUESTS = [
  'images',
  'receive',
  'resume',
  'drop',
  'unlocked',
  'cleanup',
  'track',
  'outcome',
  'tunnel',
  'rejoin',
] as const
export type PeerRequest = (typeof REQUESTS)[number]

export const isRequest = (what: string): what is PeerRequest => REQUESTS.some(each => each === what)
export const isChannel = (what: string): what is MoveChannel => ['control', 'memory', 'disks'].includes(what)

export const pathOf = (vmId: string, what: PeerRequest | MoveChannel, isRelayed = false): string =>
  `/vms/${vmId}/${what}${isRelayed ? '/relay' : ''}`

export function parsePath(path: string): { vmId: string; what: string; isRelayed: boolean } {
  const [, vmId = '', what = '', relay] = /^\/vms\/([0-9a-f-]{36})\/([a-z]+)(\/relay)?$/.exec(path) ?? []
  return { vmId, what, isRelayed: relay !== undefined }
}

/** The images in the CD drives of a VM as files of the target host, and its name in the hypervisor there. */
const TargetMedia = z.object({
  cdromPath: z.string().nullable(),
  driversPath: z.string().nullable(),
  name: z.string().optional(),
})

/** The line of JSON that follows the request `track`: the changes of this copy are to be tracked from now on. */
export const TrackedCopy = z.object({
  volumeId: Id,
  file: DiskFile,
  checkpoint: z.string().regex(/^lqx-backup-[0-9a-f-]+$/),
})
export type TrackedCopy = z.infer<typeof TrackedCopy>

/** One line of JSON. */
export const PeerReply = z.object({
  error: ErrorBody.pick({ code: true, message: true }).optional(),
  media: TargetMedia.optional(),
  numaNodes: z.array(z.object({ id: z.int(), cpus: z.string(), freeMiB: z.number() })).optional(),
  /** The session has relayed channels. */
  canRelay: z.boolean().optional(),
  outcome: z.enum(OUTCOMES).optional(),
  /** The copy that has arrived no longer runs. */
  isOff: z.boolean().optional(),
})
export type PeerResult = Omit<z.infer<typeof PeerReply>, 'error'>
