import type { Pool, Vm, Volume } from '../../../../mgmt/api-types.ts'
import { whyNoHotPlug } from '../../../../mgmt/src/vms/devices/devices.rules.ts'
import { whyNot } from '../../../../mgmt/src/vms/vm.rules.ts'

/** Why a volume does not support any action now; null when it does. */
export function whyBusy({ state }: Pick<Volume, 'state'>): string | null {
  if (state.phase === 'creating') return 'It is still being created'
  if (state.phase === 'deleting') return 'It is being deleted'
  return state.taskId === null ? null : 'A task is in progress'
}

/** Why a volume cannot be attached to a VM; null when it can. */
export function whyTaken(volume: Pick<Volume, 'state'>): string | null {
  const { attachedTo } = volume.state
  if (whyBusy(volume) || !attachedTo) return whyBusy(volume)
  if (attachedTo.kind === 'vms') return `It is attached to ${attachedTo.name}: detach it first`
  return `It belongs to the ${attachedTo.kind === 'standby-vms' ? 'standby VM' : 'wave'} ${attachedTo.name}`
}

/** Why a volume cannot be deleted; null when it can. An incomplete one without a task can be deleted. */
export function whyNotDelete({ state }: Pick<Volume, 'state'>): string | null {
  if (state.linkedClones) return 'Linked clones depend on it: delete them first'
  return whyTaken({ state: state.taskId === null ? { ...state, phase: 'ready' } : state })
}

type User = Pick<Vm, 'name' | 'state'> | undefined

/** Why a volume cannot grow; null when it can. `user` is the VM that it is attached to, if known. */
export const whyNotGrow = (volume: Pick<Volume, 'state'>, user: User): string | null =>
  whyBusy(volume) ?? (user && whyNot('growDisk', user)) ?? null

export const isOn = (user: User): user is NonNullable<User> =>
  user !== undefined && !['off', 'crashed'].includes(user.state.power)

/** Why a volume cannot be detached from its VM; null when it can. */
export function whyNotDetach(volume: Pick<Volume, 'id' | 'state'>, vm: Vm | undefined): string | null {
  const disk = vm?.config.disks.find(({ volumeId }) => volumeId === volume.id)
  if (vm === undefined || disk === undefined) return 'It is not a disk of a VM'
  return whyBusy(volume) ?? whyNot('detachDisk', vm) ?? (isOn(vm) ? whyNoHotPlug(disk.bus) : null) ?? null
}

/** Why a volume cannot be exported; null when it can. */
export const whyNotExport = (volume: Pick<Volume, 'state'>, user: User): string | null =>
  whyBusy(volume) ?? (isOn(user) ? `Shut down ${user.name} to export its disk` : null)

/** Why a volume cannot be moved to another pool; null when it can. */
export const whyNotMove = (volume: Pick<Volume, 'state'>, user: User): string | null =>
  whyBusy(volume) ?? (user && whyNot('moveDisk', user)) ?? null

/** Why a volume cannot be cloned; null when it can. */
export const whyNotClone = (volume: Pick<Volume, 'state'>, user: User): string | null =>
  whyBusy(volume) ?? (user && whyNot(isOn(user) ? 'snapshot' : 'moveDisk', user)) ?? null

/** The pools that all of these volumes can move to: shared ones, and others of their host. */
export function poolsForAll(volumes: readonly Pick<Volume, 'config'>[], pools: readonly Pool[]): Pool[] {
  const hosts = new Set(volumes.map(({ config }) => pools.find(({ id }) => id === config.poolId)?.config.hostId))
  return pools.filter(
    ({ id, config, state }) =>
      state.content.includes('volumes') &&
      volumes.some(volume => volume.config.poolId !== id) &&
      (config.shared || (hosts.size === 1 && hosts.has(config.hostId))),
  )
}
