import { setTimeout as delay } from 'node:timers/promises'
import type { StreamPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { retry } from '../../core/lib/retry.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { VmBasics } from '../vm.context.ts'
import type { PeerResult } from './compatibility.ts'
import { ask } from './link.ts'
import type { InPhase } from './migration.plan.ts'
import { migrationStore, ownerOf, type Recorded } from './migration.store.ts'
import { continuePostCopy, isStopping, type SourceTask as Task } from './source.post-copy.ts'

const RETRY_MS = 1_000

const UNDECIDED =
  'The target host is not responding, and the VM may be running there. It cannot run on the source host until the target responds, or is removed from the cluster.'
export const STOPPED =
  'The target host lost the VM while taking it over, so its memory is no longer valid. The VM was stopped: start it again.'

export const RESTARTED = 'Post-copy failed, and a part of the memory was lost. The VM is restarted on the target host.'
const WAITING =
  'The hosts have lost their connection during post-copy. The guest waits for its memory until they are connected again, or until the target host is removed from the cluster.'

type Resolution = 'stayed' | 'stopped' | 'migrated' | 'restarted'

/**
 * Ends the phase `sending`: finds out which host has the VM, records that, and has the guest run there. Cancelling the
 * task has no effect on it. Throws `unavailable` when only the target host can tell, and does not within `forMs`.
 */
export type Resolve = (vmId: string, task: Task, forMs?: number) => Promise<Resolution>

export function createResolve(
  context: VmBasics,
  peers: Pick<StreamPort, 'openStream'>,
  snapshotsOf: (vmId: string) => StoredSnapshot[],
): Resolve {
  const { core, driver, records } = context
  const migrations = migrationStore(core)

  /** The guest waits neither for the commit nor for quorum. */
  const commit = async (
    vmId: string,
    { targetId, targetResumes }: InPhase<'sending'>,
    { signal, log }: Task,
    restarts = false,
  ) => {
    let isResumed = targetResumes === true
    const resume = async () => {
      if (isResumed) return
      isResumed = await ask(peers, targetId, vmId, 'resume').then(
        () => true,
        error => {
          core.log.warn({ err: error, vm: vmId }, 'a migrated VM is not resumed yet')
          return false
        },
      )
    }
    const handOver = async () => {
      const migration = await migrations.get(vmId)
      const vm = records.find(vmId)
      // The last commit has succeeded, whatever the response was.
      if (migration?.phase !== 'sending' || vm === undefined || !core.owns(migration)) return
      const resuming = resume()
      try {
        const { sourceName, hostState, revision, copies } = migration
        const phase = restarts
          ? ({ phase: 'defining', start: true, afterFailure: false } as const)
          : ({ phase: 'resuming' } as const)
        const next = { ...phase, hostId: targetId, sourceName, hostState }
        await migrations.handOver({ vm, snapshots: snapshotsOf(vmId), next, revision, copies })
      } catch (error) {
        core.log.warn({ err: error, vm: vm.name }, 'the handover of a migrated VM is not recorded yet')
        log('The cluster cannot record the new host yet')
        throw error
      } finally {
        await resuming
      }
    }
    await retry(handOver, { everyMs: RETRY_MS, when: () => !isStopping(signal) })
    return restarts ? 'restarted' : 'migrated'
  }

  /** A failure must not keep the migration open, which locks the VM. */
  const reconnectClipboard = async (vmId: string, { log }: Task) => {
    try {
      if (await driver.reconnectClipboard(vmId))
        log('To use the shared clipboard again, log out of the guest and back in')
    } catch (error) {
      core.log.warn({ err: error, vm: vmId }, 'the clipboard cannot be reconnected')
      log('The shared clipboard is unavailable until the VM is migrated, or shut down and started')
    }
  }

  const keep = async (vmId: string, migration: Recorded<InPhase<'sending'>>, task: Task) => {
    // The copy on the target host may keep the disks locked.
    await ask(peers, migration.targetId, vmId, 'drop').catch(() => {})
    const domain = await driver.get(vmId)
    if (domain?.power === 'paused') await driver.resumeCopy(vmId)
    if (domain?.live?.options.clipboard) await reconnectClipboard(vmId, task)
    await migrations.adopted(vmId, migration)
  }

  const isRemoved = async (hostId: string) => (await openRecords(core.store, memberRecord).get(hostId)) === undefined

  /** Without an outcome while the target host does not tell. */
  const outcomeOn = (targetId: string, vmId: string): Promise<PeerResult> =>
    ask(peers, targetId, vmId, 'outcome').catch(async () => ((await isRemoved(targetId)) ? { outcome: 'lost' } : {}))

  /** False when it has to be repeated. */
  const endPostCopy = async (vmId: string, targetId: string, task: Task): Promise<boolean> => {
    if ((await driver.copyState(vmId)) === 'absent') return true
    const isOver = (await isRemoved(targetId)) || (await continuePostCopy(context, peers, { vmId, targetId }, task))
    if (isOver && (await driver.copyState(vmId)) === 'absent') return true
    const { outcome } = isOver ? await outcomeOn(targetId, vmId) : {}
    if (outcome === undefined) task.log(WAITING)
    // Before the tunnel closes, after which QEMU may resume this copy by itself.
    else if (outcome !== 'discarded') await driver.stopCopy(vmId)
    return outcome !== undefined
  }

  /** Undefined when it has to be repeated. */
  const attempt = async (vmId: string, task: Task): Promise<Resolution | undefined> => {
    const migration = await migrations.get(vmId)
    if (migration?.phase !== 'sending' || !core.owns(migration)) {
      if ((await driver.postCopy?.hasBegun(vmId)) === true) await driver.stopCopy(vmId)
      await driver.postCopy?.closeTunnel(vmId)
      const owner = await ownerOf(core.store, 'vms', vmId)
      return owner !== undefined && core.owns(owner) ? 'stayed' : 'migrated'
    }
    if ((await driver.postCopy?.hasBegun(vmId)) && !(await endPostCopy(vmId, migration.targetId, task)))
      return undefined
    const state = await driver.endSending(vmId)
    if (state === 'absent') return await commit(vmId, migration, task)
    // The hypervisor only resumes a guest that has never run on the target host.
    const mayRunThere = migration.targetResumes && state !== 'running'
    const { outcome, isOff } = mayRunThere
      ? await outcomeOn(migration.targetId, vmId)
      : { outcome: 'discarded', isOff: false }
    if (outcome === undefined) return void task.log(UNDECIDED)
    const stops = outcome !== 'discarded' || state === 'incomplete'
    if (stops) await driver.stopCopy(vmId)
    if (outcome === 'arrived') {
      await driver.undefine(vmId)
      return await commit(vmId, migration, task, migration.postCopy && isOff)
    }
    await keep(vmId, migration, task)
    return stops ? 'stopped' : 'stayed'
  }

  return async (vmId, task, forMs = Infinity) => {
    const { signal, progress } = task
    let last: string | undefined
    const log = (message: string) => {
      if (message !== last) task.log(message)
      last = message
    }
    const deadline = performance.now() + forMs
    for (;;) {
      const resolution = await attempt(vmId, { signal, log, ...(progress && { progress }) })
      if (resolution !== undefined) return resolution
      if (isStopping(signal) || performance.now() > deadline) throw new ApiError('unavailable', UNDECIDED)
      await delay(RETRY_MS, undefined, { signal: core.workers.signal })
    }
  }
}
