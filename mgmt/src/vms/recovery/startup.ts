import { once } from 'node:events'
import { withDeadline } from '../../core/lib/deadline.ts'
import type { WorkerSpec } from '../../core/workers/workers.ts'
import type { VmBackups } from '../backup/index.ts'
import { followRemovals } from '../context/vm.removal.ts'
import type { Customiser } from '../customisation/customiser.ts'
import type { WindowsSetupService } from '../customisation/windows/setup.service.ts'
import type { VmFailover } from '../failover/index.ts'
import type { Layouts } from '../layout/layouts.ts'
import type { DiskMoves } from '../migration/disks/disk-moves.ts'
import type { MigrationService } from '../migration/index.ts'
import type { Autostart } from '../power/vm.autostart.ts'
import { finishReboots } from '../power/vm.rebooting.ts'
import { resumeWhenWritable } from '../power/vm.space.ts'
import { applyProjectLimits } from '../restrictions/project-limits.ts'
import type { ScheduleService } from '../schedule/schedule.service.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'
import { closeOpenPorts } from '../vlans/open-ports.ts'
import type { VmContext, VmPorts } from '../vm.context.ts'

/** A step that hangs on one VM or pool delays the later ones no longer than this. It continues beside them. */
const STEP_MS = 30_000

const awaitStep = (attempt: Promise<unknown>) => withDeadline(attempt, STEP_MS, 'still running').catch(() => {})

/** Starts a recovery, and waits for its first attempt. */
const recover = ({ core }: Pick<VmContext, 'core'>, name: string, title: string, run: WorkerSpec['run']) =>
  awaitStep(core.workers.recover(name, { title, run, mayHang: true }).attempted)

/** Waits for the hypervisor, without which nothing can be undone, and attempts each repair once. */
export function repairAll(
  context: Pick<VmContext, 'core' | 'observer'>,
  repairVms: () => Promise<unknown>,
  backups: Pick<VmBackups, 'recover'>,
): Promise<boolean> {
  return context.core.workers.recover('vm-recovery', {
    title: 'Waiting for the hypervisor, to repair interrupted operations',
    mayHang: true,
    async run({ signal }) {
      await Promise.race([context.observer.whenKnown(), once(signal, 'abort')])
      await awaitStep(repairVms())
      await recover(context, 'backup-recovery', 'Finding interrupted backups and restores', backups.recover)
    },
  }).done
}

/** A resource of a VM may be missing; the VM is listed all the same, and its start reports what is missing. */
export const learnDefinition = ({ core, learn, records }: VmContext, id: string): Promise<void> =>
  learn(id).catch(error => core.log.warn({ err: error, vm: records.find(id)?.name }, 'incomplete VM'))

/** Another tool may change a definition, or move a disk to another file. */
function followDefinitions(context: VmContext): void {
  const worker = context.core.workers.addKeyed('vm-definitions', {
    title: 'Comparing the definitions of VMs with their settings',
    mayHang: true,
    async run(id) {
      await learnDefinition(context, id)
      if (context.own(id)) context.core.events.resource('vms', id, 'updated')
    },
  })
  context.follow(id => context.own(id) && context.observer.get(id) && context.needsDefinition(id) && worker.wake(id))
}

interface Parts {
  networks: VmPorts['networks']
  layouts: Pick<Layouts, 'start'>
  customiser: Pick<Customiser, 'start'>
  windowsSetup: Pick<WindowsSetupService, 'start'>
  diskMoves: Pick<DiskMoves, 'start'>
  autostart: Pick<Autostart, 'atBoot'>
  migration: Pick<MigrationService, 'start'>
  failover: Pick<VmFailover, 'start'>
  schedules: Pick<ScheduleService, 'start'>
  snapshots: Pick<SnapshotService, 'start'>
}

/**
 * Starts the background work, after `repairAll`: a VM whose disks are about to be switched must not write to them. One
 * whose repair has failed stays held, and the others go on without it.
 */
export function startBackgroundWork(context: VmContext, repaired: Promise<boolean>, parts: Parts): void {
  const { workers } = context.core
  workers.recover('vm-startup', {
    title: 'Starting the background work on VMs',
    async run() {
      if (!(await repaired)) return
      followDefinitions(context)
      parts.layouts.start(context.follow)
      closeOpenPorts(context, parts.networks)
      followRemovals(context)
      applyProjectLimits(context)
      await recover(context, 'vm-reboot-recovery', 'Finding interrupted reboots', () => finishReboots(context))
      parts.customiser.start()
      parts.windowsSetup.start()
      await awaitStep(parts.diskMoves.start())
      await recover(context, 'unused-files', 'Deleting unused files', () => context.tools.storage.collectGarbage())
      await recover(context, 'autostart', 'Starting VMs with their host', parts.autostart.atBoot)
      workers.recover('migration-recovery', { title: 'Finding interrupted migrations', run: parts.migration.start })
      workers.recover('failover-records', { title: 'Reading the state of protected VMs', run: parts.failover.start })
      parts.schedules.start()
      resumeWhenWritable(context)
      parts.snapshots.start()
      await context.tools.storage.bin.start()
    },
  })
}
