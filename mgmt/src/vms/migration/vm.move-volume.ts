import { ApiError, notFound } from '../../core/api/errors.ts'
import type { VmContext } from '../vm.context.ts'
import type { UsagePort } from '../vm.port.ts'
import { VM_RULES } from '../vm.rules.ts'
import type { PowerState } from '../vm.schema.ts'
import type { StoredVm } from '../vm.store.ts'
import { arrivalStore } from './arrival.store.ts'

const isOff = (power: PowerState | undefined) => power === undefined || power === 'off' || power === 'crashed'

/**
 * What moves of volumes need to know about the VMs that use them. The task of a move locks the VM, so no other task
 * changes it.
 */
export function volumeMover(
  context: VmContext,
): Pick<UsagePort, 'filesInUse' | 'powerForMove' | 'mayHaveLeft' | 'moveOpenVolume'> {
  const { core, driver, records, observer, moving, tools } = context
  const uses = ({ config }: StoredVm, volumeId: string) => config.disks.some(disk => disk.volumeId === volumeId)
  const userOf = (volumeId: string) => [...records.complete()].find(vm => uses(vm, volumeId))

  return {
    async filesInUse(volumeId) {
      const users = [...records.complete()].filter(vm => uses(vm, volumeId))
      return (await Promise.all(users.map(vm => driver.usedFiles(vm.id)))).flat()
    },

    powerForMove(volumeId) {
      const vm = userOf(volumeId)
      if (vm === undefined) return 'off'
      if (vm.config.disks.some(disk => disk.volumeId === volumeId && disk.removal !== undefined))
        throw new ApiError(
          'illegal_state',
          `${vm.name} has not released this disk yet. Wait until it has, or shut it down.`,
        )
      const { power } = context.view(vm).state
      if (isOff(power)) return 'off'
      if (power === 'running' || power === 'paused') return power
      throw new ApiError('illegal_state', `Not possible for ${vm.name}: ${VM_RULES.moveDisk.reason}`)
    },

    async mayHaveLeft(volumeId) {
      const vm = userOf(volumeId)
      const { arrival } = (vm && (await arrivalStore(core.store).get(vm.id))) ?? {}
      return arrival?.sentTo !== undefined
    },

    async moveOpenVolume(volumeId, { to, growTo, resume, onMoved }, task) {
      const vm = userOf(volumeId)
      if (vm === undefined) throw notFound('virtual machine', `with the volume ${volumeId}`)
      await tools.noteFiles(vm)
      const { path: from } = await tools.storage.volumeForVm(volumeId)
      moving.add(vm.id)
      try {
        if (growTo !== undefined) await driver.growDisk(vm.id, from, growTo)
        await driver.moveDisk(vm.id, { from, to, onMoved }, task)
      } catch (error) {
        task.signal.throwIfAborted()
        if (!isOff((await observer.refresh(vm.id))?.power)) throw error
        throw new ApiError(
          'illegal_state',
          `${vm.name} was switched off while its disk was copied, so the volume stays where it is. Move it again.`,
          { cause: error },
        )
      } finally {
        moving.delete(vm.id)
        if (resume && (await driver.get(vm.id))?.power === 'paused') await driver.act(vm.id, 'resume')
        await observer
          .refresh(vm.id)
          .then(() => context.learn(vm.id))
          .catch(() => {})
      }
    },
  }
}
