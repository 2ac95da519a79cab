import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import { type MirrorDriver, ReplaceError, type ReplaceProblem } from './mirror.driver.ts'
import { followRebuild } from './mirror.rebuild.ts'
import {
  candidatesOf,
  confirmNameOf,
  lostOf,
  missingOf,
  neededBytes,
  rebuildOf,
  stateOf,
  whyNotReplace,
} from './mirror.rules.ts'
import type { HostMirror, MirrorCandidate, ReplaceMirrorDisk } from './mirror.schema.ts'
import { mirrorStore } from './mirror.store.ts'
import { watchMirrors } from './mirror.watch.ts'

export interface MirrorService extends Service {
  /** The last known state; `none` before the first check. */
  stateOf(hostId: string): HostMirror['state']
  /** Throws `not_found`, `unavailable`. */
  get(hostId: string): Promise<HostMirror>
  /**
   * Erases a disk and rebuilds the mirror on it. Throws `not_found`, `illegal_state` when no disk is missing, `in_use`
   * while one is being replaced, `invalid_request` when the disk cannot be used or the confirmation does not match.
   */
  replace(hostId: string, request: ReplaceMirrorDisk, requestor: Requestor): Promise<Task>
}

export interface MirrorServiceOptions {
  /** Milliseconds between two checks of all arrays; 0 only checks on start. */
  watchMs?: number
  /** Milliseconds between two reads during a rebuild. */
  followMs?: number
}

const NONE: HostMirror = {
  state: 'none',
  sizeBytes: null,
  neededBytes: null,
  members: [],
  missing: 0,
  lost: [],
  rebuild: null,
  candidates: [],
  taskId: null,
}

const PROBLEMS: Readonly<Record<ReplaceProblem, (cause: unknown) => ApiError>> = {
  in_use: cause =>
    new ApiError('in_use', 'The disk is in use. Nothing was written to it. Free it, or choose another disk.', {
      cause,
    }),
  too_small: cause =>
    new ApiError('illegal_state', 'The disk is too small. Nothing was written to it. Choose a larger one.', { cause }),
  not_degraded: cause =>
    new ApiError('illegal_state', 'The mirror is no longer missing a disk. Nothing was written. Refresh the page.', {
      cause,
    }),
  failed: cause =>
    new ApiError(
      'unavailable',
      'The disk could not be prepared; the host keeps running on the other one. See the logs of limiquantix-mirror@replace.',
      { cause },
    ),
}

const invalid = (message: string, field: keyof ReplaceMirrorDisk, problem: string) =>
  new ApiError('invalid_request', message, { details: { [field]: problem } })

/** Returns the requested disk if it can be used and was confirmed. */
function choose(candidates: readonly MirrorCandidate[], { disk, confirmName }: ReplaceMirrorDisk): MirrorCandidate {
  const found = candidates.find(each => each.disk === disk)
  if (found === undefined)
    throw invalid(`${disk} cannot be used. Choose one of the listed disks.`, 'disk', 'is not a candidate')
  if (found.problem !== null) throw invalid(`${disk} cannot be used. ${found.problem}`, 'disk', found.problem)
  const name = confirmNameOf(found)
  if (confirmName === name) return found
  const what = found.serial === '' ? 'path' : 'serial number'
  const message = `Everything on ${disk} will be erased. Confirm with its ${what}: ${name}`
  throw invalid(message, 'confirmName', `is not the ${what} of the disk`)
}

export function createMirrorService(
  core: Pick<Core, 'hostStore' | 'tasks' | 'workers' | 'events' | 'log'>,
  driver: MirrorDriver,
  hosts: HostPort,
  { watchMs = 15_000, followMs = 2_000 }: MirrorServiceOptions = {},
): MirrorService {
  const records = mirrorStore(core.hostStore)
  const watch = watchMirrors(core, driver, hosts, records)
  /** Hosts with a replacement in progress, and its task once it exists. */
  const busy = new Map<string, string | null>()
  const workers = core.workers.group()

  const get = async (hostId: string): Promise<HostMirror> => {
    requireHost(hosts, hostId)
    const array = await watch.read(hostId)
    const state = stateOf(array)
    if (array === null || state === 'none') return NONE
    const members = await watch.membersOf(hostId, array)
    const isDegraded = state === 'degraded'
    return {
      state,
      sizeBytes: array.sizeBytes,
      neededBytes: neededBytes(array),
      members,
      missing: missingOf(array),
      lost: isDegraded ? lostOf(array, members, await records.get(hostId)) : [],
      rebuild: rebuildOf(array),
      candidates: isDegraded ? candidatesOf(array, await driver.disks(hostId)) : [],
      taskId: busy.get(hostId) ?? null,
    }
  }

  const run = async (hostId: string, disk: string, context: TaskContext): Promise<void> => {
    context.log(`Preparing ${disk}: partitions, boot files, mirror`)
    try {
      await driver.replace(hostId, disk)
    } catch (error) {
      throw error instanceof ReplaceError ? PROBLEMS[error.problem](error) : error
    }
    // The kernel continues on its own, even after a reboot.
    context.unlock()
    context.log('Rebuilding the mirror. You can keep using the host.')
    await followRebuild(() => watch.read(hostId), context, followMs)
    context.log('Both disks are healthy')
    // The mirror is complete anyway, and growing it is retried on every boot.
    await driver.grow(hostId).catch((error: unknown) => {
      core.log.warn({ err: error, host: hosts.hostName(hostId) }, 'the boot mirror did not grow with its disks')
      context.log('The mirror did not grow with its disks. Restart the host to try again.')
    })
  }

  const begin = async (hostId: string, request: ReplaceMirrorDisk, requestor: Requestor): Promise<Task> => {
    const mirror = await get(hostId)
    const reason = whyNotReplace(mirror)
    if (reason !== null) throw new ApiError('illegal_state', reason)
    const { disk } = choose(mirror.candidates, request)
    const name = hosts.hostName(hostId)
    const spec = {
      kind: 'host.replace-mirror-disk',
      title: `Replace a mirror disk of ${name} with ${disk}`,
      targets: [{ kind: 'hosts' as const, id: hostId, name }],
      requestor: requestor.name,
      // A partially written disk would be useless.
      cancellable: false,
    }
    return await core.tasks.start(spec, async context => {
      try {
        await run(hostId, disk, context)
      } finally {
        busy.delete(hostId)
      }
    })
  }

  return {
    async start() {
      const { run } = workers.add('boot-mirror', {
        title: 'Checking the boot mirror',
        everyMs: watchMs || undefined,
        when: watch.mayHaveMirror,
        run: () => Promise.all(hosts.hostIds().map(watch.read)),
      })
      // The worker reports a failure, and tries again.
      await run().catch(() => {})
    },
    close: workers.close,

    stateOf: watch.stateOf,
    get,

    async replace(hostId, request, requestor) {
      requireHost(hosts, hostId)
      // Checked before the first await, so that only one of two concurrent requests succeeds.
      if (busy.has(hostId)) {
        throw new ApiError('in_use', 'A disk of this mirror is being replaced. Wait until the task has finished.')
      }
      busy.set(hostId, null)
      try {
        const task = await begin(hostId, request, requestor)
        // It may already have ended.
        if (busy.has(hostId)) busy.set(hostId, task.id)
        return task
      } catch (error) {
        busy.delete(hostId)
        throw error
      }
    },
  }
}
