import type { ResourceRef } from '../core/api/common.schema.ts'
import { ApiError, notFound } from '../core/api/errors.ts'
import type { PowerState } from '../model/vms/vm.schema.ts'
import type { BinUsagePort } from '../storage/bin/bin.port.ts'
import { refuseHeld, type VolumeHolders } from './context/volume-holders.ts'
import type { SnapshotRecords } from './snapshots/snapshot.store.ts'
import type { UsagePort } from './vm.port.ts'
import { VM_RULES } from './vm.rules.ts'
import type { StoredVm, VmRecords } from './vm.store.ts'

const ref = (vm: StoredVm): ResourceRef => ({ kind: 'vms', id: vm.id, name: vm.name })
const OFF: readonly PowerState[] = ['off', 'crashed']
const NOT_RUNNING: readonly PowerState[] = [...OFF, 'unknown']

/** Which VM uses which resource, read from the VMs' configs. `powerOf` returns the state known now. */
export function usageOf(
  records: VmRecords,
  snapshots: Pick<SnapshotRecords, 'all' | 'find'>,
  powerOf: (vm: StoredVm) => PowerState,
  holders: VolumeHolders,
): Omit<UsagePort, 'growOpenVolume' | 'copyFrozen' | keyof BinUsagePort> {
  const users = (uses: (vm: StoredVm) => boolean) => [...records.complete()].filter(uses)
  const ofVolume = (volumeId: string) => records.usersOf(volumeId)
  return {
    usersOfVolume(id) {
      const standby = holders.holderOf(id)
      return [...ofVolume(id).map(ref), ...(standby ? [standby] : [])]
    },
    snapshotsOfVolume(volumeId) {
      const containing = [...snapshots.all()].filter(({ config }) =>
        config.disks.some(disk => disk.volumeId === volumeId),
      )
      const ids = new Set(containing.map(({ config }) => config.vmId))
      return users(vm => ids.has(vm.id)).map(ref)
    },
    volumeInSnapshot(volumeId, snapshotId) {
      const snapshot = snapshots.find(snapshotId)
      const [vm] = users(({ id }) => id === snapshot?.config.vmId)
      if (snapshot === undefined || vm === undefined) throw notFound('snapshot', snapshotId)
      const { title, disks } = snapshot.config
      const file = disks.find(disk => disk.volumeId === volumeId)?.file
      if (file === undefined)
        throw new ApiError('invalid_request', `The snapshot "${title}" does not contain this volume. Choose another.`)
      if (snapshot.phase !== 'ready')
        throw new ApiError('illegal_state', 'This snapshot is incomplete. Choose another.')
      return { vm: ref(vm), title, file }
    },
    volumeIsOpen: id => ofVolume(id).some(vm => !OFF.includes(powerOf(vm))),
    stablePowerOf(volumeId) {
      refuseHeld(holders.holderOf(volumeId))
      const [vm] = ofVolume(volumeId)
      if (vm === undefined) return 'off'
      if (vm.config.disks.some(disk => disk.volumeId === volumeId && disk.removal !== undefined))
        throw new ApiError(
          'illegal_state',
          `${vm.name} has not released this disk yet. Wait for that, or shut it down.`,
        )
      const power = powerOf(vm)
      if (OFF.includes(power)) return 'off'
      if (power === 'running' || power === 'paused') return power
      throw new ApiError('illegal_state', `Not possible for ${vm.name}: ${VM_RULES.moveDisk.reason}`)
    },
    usersOfImage: id => records.usersOf(id).map(ref),
    usersOfNetwork: id =>
      records.usersOf(id).flatMap(vm => vm.config.nics.filter(nic => nic.networkId === id).map(() => ref(vm))),
    vmsOnHost(hostId) {
      // Hosts are listed before the VMs are loaded, and no decision depends on this count.
      const count = { total: 0, running: 0 }
      for (const vm of records.all()) {
        if (vm.hostId !== hostId) continue
        count.total += 1
        if (!NOT_RUNNING.includes(powerOf(vm))) count.running += 1
      }
      return count
    },
  }
}
