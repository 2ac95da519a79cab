import { isDeepStrictEqual } from 'node:util'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import { unpackFirmware } from '../context/firmware.ts'
import { mediaHere } from '../context/vm.media.ts'
import { startVm } from '../power/start.ts'
import { isOff } from '../power/vm.power.ts'
import type { ScheduleService } from '../schedule/schedule.service.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import type { InPhase } from './migration.plan.ts'
import { migrationStore, type Recorded } from './migration.store.ts'
import type { SnapshotStates } from './snapshot-states.ts'
import type { LiveTarget } from './target.live.ts'

/** The steps of the host that owns a VM after the handover, or after one that failed. Each can be repeated. */
export interface Target {
  /** Defines or resumes the VM, and stores its host state. False when the record was changed in the meantime. */
  adopt(vm: StoredVm, migration: Recorded<InPhase<'defining' | 'resuming'>>): Promise<boolean>
  /** Starts the VM, and ends the migration. */
  start(vmId: string, migration: InPhase<'starting'>, task: TaskContext): Promise<void>
}

/** Starts a VM that was taken from a failed host. If that fails, another host is tried. */
export type StartAfterFailure = (vmId: string, task: TaskContext) => Promise<void>

export function createTarget(
  context: PowerContext & Pick<VmContext, 'learn'>,
  parts: {
    schedules: Pick<ScheduleService, 'adopt'>
    states: Pick<SnapshotStates, 'unpack'>
    live: Pick<LiveTarget, 'resume' | 'adopted'>
    startAfterFailure: StartAfterFailure
  },
): Target {
  const { core, driver, records, tools, observer } = context
  const { schedules, states, live } = parts
  const migrations = migrationStore(core)

  /**
   * The source host may have failed during a live migration to this one. A copy that runs was resumed by it, and is
   * complete unless it is in post-copy. A paused one is outdated if the guest continued on the source host.
   */
  const survivingCopy = async (vmId: string, { afterFailure }: InPhase<'defining'>) => {
    const copy = afterFailure ? await driver.get(vmId) : undefined
    if (copy?.power === 'running' && (await driver.copyState(vmId)) === 'running') return copy
    if (!isOff(copy)) await driver.act(vmId, 'stop')
    return undefined
  }

  return {
    async adopt(vm, migration) {
      const { id } = vm
      const { hostState } = migration
      // The copy of a live migration is lost when this host reboots.
      const copy = migration.phase === 'resuming' ? await driver.get(id) : await survivingCopy(id, migration)
      if (copy === undefined) {
        await driver.define(await tools.specOf(vm))
        await unpackFirmware({ driver, layers: tools.storage.layers }, id, hostState)
      } else await live.resume(id)
      await schedules.adopt(id, hostState)
      await states.unpack(hostState.snapshots ?? [])
      const config = mediaHere(vm.config, tools.storage)
      if (!isDeepStrictEqual(config, vm.config)) await records.update(id, { config })
      await observer.refresh(id)
      await context.learn(id)
      if (!(await migrations.adopted(id, migration))) return false
      await live.adopted(id)
      return true
    },

    async start(vmId, { afterFailure }, task) {
      try {
        if (isOff(await observer.refresh(vmId)))
          await (afterFailure ? parts.startAfterFailure(vmId, task) : startVm(context, vmId, { reason: 'automatic' }))
      } finally {
        // A VM that cannot start is not retried endlessly: the task shows the reason. When the service stops, the next
        // one starts it.
        const isStopping = task.signal.aborted && task.signal.reason !== CANCELLED
        if (!isStopping) await migrations.delete(vmId)
        await observer.refresh(vmId)
      }
    },
  }
}
