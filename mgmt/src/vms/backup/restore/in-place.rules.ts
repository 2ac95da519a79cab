import type { VmConfig } from '../../../model/vms/vm.schema.ts'
import { replacing } from '../../hardware/hardware.rules.ts'
import { withCurrentSettings } from '../../lifecycle/current-settings.rules.ts'

/** The restored disks, and in their former positions those that were excluded from the backup and that the VM still has. */
export function withExcludedDisks(
  restored: VmConfig['disks'],
  current: VmConfig['disks'],
  excluded: readonly { id: string; position: number }[],
): VmConfig['disks'] {
  const disks = [...restored]
  let goneBefore = 0
  for (const { id, position } of excluded) {
    const found = current.find(disk => disk.id === id)
    if (found === undefined) {
      goneBefore++
      continue
    }
    // A restored disk may have the name that this one was given after the backup.
    const { name, ...unnamed } = found
    disks.splice(position - goneBefore, 0, restored.some(disk => disk.name === name) ? unnamed : found)
  }
  return disks
}

/** The config after a restore in place: with the hardware of `settings`, or without them only with other disks. */
export function configAfter(now: VmConfig, settings: VmConfig | undefined, restored: VmConfig['disks']): VmConfig {
  if (settings === undefined) {
    const replaced = now.disks.map(disk => {
      const { volumeId, attached } = restored.find(({ id }) => id === disk.id) ?? disk
      return { ...disk, volumeId, ...(attached && { attached }) }
    })
    // Another disk may have the name by now.
    const added = restored
      .filter(disk => now.disks.every(({ id }) => id !== disk.id))
      .map(({ name: _, ...disk }) => disk)
    return { ...now, disks: [...replaced, ...added] }
  }
  return replacing(now, { ...withCurrentSettings(now, settings), disks: restored })
}
