import { ApiError, notFound } from '../../../core/api/errors.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import type { PowerState } from '../../../model/vms/vm.schema.ts'
import type { DiskFile } from '../../../storage/storage.port.ts'
import type { CopyTask } from '../../../storage/volumes/layer.port.ts'
import { type Handover, handoverOf } from '../../backup/handover.ts'
import { switchFiles } from '../../context/vm.locks.ts'
import type { VmBasics, VmContext } from '../../vm.context.ts'
import type { UsedFile } from '../../vm.driver.ts'
import type { StorageUsagePort } from '../../vm.port.ts'
import { migrationStore } from '../migration.store.ts'

export interface Mirror {
  to: DiskFile
  /** Limits the copy; 0 for no limit. */
  bytesPerSecond?: number | undefined
  /** Resumes the VM at the end, if an interrupted move has left it paused. */
  resume: boolean
  /** Called when the copy has caught up, before the guest is paused. */
  onReady?: (() => Promise<void>) | undefined
  /** Called while the guest is paused between both files; called again if the service was interrupted there. */
  onMoved(): Promise<void>
}

type Usage = Pick<StorageUsagePort, 'usersOfVolume' | 'snapshotsOfVolume' | 'volumeIsOpen' | 'stablePowerOf'>

/** The VMs that use a volume, for its moves. The task of a move locks them, so no other task changes them. */
export interface VolumeUsers extends Usage {
  /** The files that they have open for their disks, or will open. */
  filesInUse(volumeId: string): Promise<UsedFile[]>
  /** Whether its VM may already run on another host, with a copy of the volume there. */
  mayHaveMigrated(volumeId: string): Promise<boolean>
  /** Makes VMs that are off use the current file of the volume. */
  redefine(volumeId: string): Promise<void>
  /** For the backups of its VM, if it has one. */
  handover(volumeId: string, task: TaskContext): Handover | undefined
  /** Enlarges the disk of the running VM. */
  grow(volumeId: string, sizeBytes: number): Promise<void>
  /**
   * Has the running VM copy the volume to an existing file, and switch to it. After a failure or a cancellation, the VM
   * continues on the old file. Calling it again resumes an interrupted copy.
   */
  mirror(volumeId: string, mirror: Mirror, task: CopyTask): Promise<void>
}

const isOff = (power: PowerState | undefined) => power === undefined || power === 'off' || power === 'crashed'

export function volumeUsers(context: VmBasics & Pick<VmContext, 'powerOf' | 'learn'>, usage: Usage): VolumeUsers {
  const { core, driver, records, observer, tools } = context
  const usersOf = (volumeId: string) =>
    [...records.complete()].filter(({ config }) => config.disks.some(disk => disk.volumeId === volumeId))
  const requireUser = (volumeId: string) => {
    const [vm] = usersOf(volumeId)
    if (vm === undefined) throw notFound('virtual machine', `with the volume ${volumeId}`)
    return vm
  }

  return {
    ...usage,
    filesInUse: async volumeId => (await Promise.all(usersOf(volumeId).map(vm => driver.usedFiles(vm.id)))).flat(),

    async mayHaveMigrated(volumeId) {
      // A volume that only snapshots contain migrates with their VM too.
      const vms = [...usersOf(volumeId), ...usage.snapshotsOfVolume(volumeId)]
      const migrations = await Promise.all(vms.map(({ id }) => migrationStore(core).get(id)))
      return migrations.some(each => each?.phase === 'sending' || each?.phase === 'resuming')
    },

    async redefine(volumeId) {
      for (const vm of usersOf(volumeId)) {
        if (!isOff(context.powerOf(vm))) continue
        await driver.define(await tools.specOf(vm))
        await observer.refresh(vm.id)
      }
    },

    handover(volumeId, task) {
      const [vm] = usersOf(volumeId)
      return vm && handoverOf(context, vm, { volumeId, isLive: usage.stablePowerOf(volumeId) !== 'off' }, task)
    },

    async grow(volumeId, sizeBytes) {
      const { path } = await tools.storage.volumeForVm(volumeId)
      await driver.growDisk(requireUser(volumeId).id, path, sizeBytes)
    },

    async mirror(volumeId, { to, bytesPerSecond, resume, onReady, onMoved }, task) {
      const vm = requireUser(volumeId)
      await tools.noteFiles(vm)
      const { path: from } = await tools.storage.volumeForVm(volumeId)
      try {
        using _hold = switchFiles(core, vm.id)
        await driver.moveDisk(vm.id, { from, to, bytesPerSecond, onReady, onMoved }, task)
      } catch (error) {
        task.signal.throwIfAborted()
        if (!isOff((await observer.refresh(vm.id))?.power)) throw error
        throw new ApiError(
          'illegal_state',
          `${vm.name} was powered off while its disk was being copied, so the volume was not moved. Move it again.`,
          { cause: error },
        )
      } finally {
        if (resume && (await driver.get(vm.id))?.power === 'paused') await driver.act(vm.id, 'resume')
        await observer
          .refresh(vm.id)
          .then(() => context.learn(vm.id))
          .catch(() => {})
      }
    },
  }
}
