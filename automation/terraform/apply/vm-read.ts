import { ApiFailure } from '../../client/errors.ts'
import { isAbsent, isValues, itemsOf, type Resource, type Values, valuesOf } from '../../resources/model.ts'
import { networksOf, withNetworks } from '../plan/addresses.ts'
import { withItemsAt } from '../plan/memory.ts'
import { DEVICES, deletedWithVm, isManaged, managedIds, ownVolumes } from '../plan/ownership.ts'
import { type Source, sourceOf } from '../plan/vm-clone.ts'
import type { Api } from './api.ts'
import { isGiven, type Observation } from './operations.ts'
import { pathOf, readResource } from './read.ts'

/** Undefined if the token may only read, or the host of the VM does not respond. */
export async function readUserData(api: Api, vm: Values): Promise<unknown> {
  if (valuesOf(vm.state).power === 'unknown') return undefined
  try {
    return (await api.find(`/vms/${vm.id}/cloud-init/user-data`))?.userData
  } catch (error) {
    if (error instanceof ApiFailure) return undefined
    throw error
  }
}

/** Undefined while the source of a clone, or its snapshot, is not known or does not exist. */
export async function readSource(api: Api, resource: Resource, clone: Values): Promise<Source | undefined> {
  const { vmId, snapshotId } = clone
  if (typeof vmId !== 'string') return undefined
  const address = { resource, parent: '', id: vmId }
  const vm = await readResource(api, address)
  if (vm === undefined || isAbsent(snapshotId)) return vm && sourceOf(vm, clone)
  if (typeof snapshotId !== 'string') return undefined
  const snapshots = await api.list(`${pathOf(address)}/snapshots`)
  const snapshot = snapshots.find(
    ({ id, name }) => id === snapshotId || `${name}`.toLowerCase() === snapshotId.toLowerCase(),
  )
  const { devices } = valuesOf(snapshot?.state)
  return snapshot && sourceOf(vm, clone, isValues(devices) ? devices : undefined)
}

/** In a VM that was restored from a backup, adapters have new ids. */
const isSameDevice = (device: Values, other: Values) =>
  ['id', 'mac', 'volumeId'].some(key => typeof other[key] === 'string' && other[key].toLowerCase() === device[key])

/**
 * Puts the devices in the order of the state: the host appends new ones, wherever a configuration lists them. Devices
 * that something else has added stay out of a list that is configured.
 */
function withOwnDevices({ actual, expected, memory }: Observation, key: string): Observation {
  const listed = itemsOf(expected[key])
  const rank = (device: Values) => {
    const index = listed.findIndex(each => isSameDevice(device, each))
    return index < 0 ? listed.length : index
  }
  const all = itemsOf(actual[key]).filter(({ removal, temporary }) => !removal && !temporary)
  const isShown = (device: Values) =>
    rank(device) < listed.length || isManaged(device, expected, memory) || !memory.configured.includes(key)
  const shown = all.filter(isShown).sort((a, b) => rank(a) - rank(b))
  const positions = shown.map(rank).filter(at => at < listed.length)
  return {
    actual: { ...actual, [key]: shown },
    expected: { ...expected, [key]: positions.map(at => listed[at]) },
    memory: {
      ...withItemsAt(memory, key, positions),
      hidden: { ...memory.hidden, [key]: all.filter(device => !isShown(device)) },
    },
  }
}

export async function observeVm(api: Api, { actual, expected, memory: before }: Observation): Promise<Observation> {
  const devicesOf = (vm: Values) => DEVICES.flatMap(key => itemsOf(vm[key]))
  const ids = managedIds(expected, before)
  const known = devicesOf(expected).filter(({ id }) => ids.includes(String(id)))
  const managed = devicesOf(actual)
    .filter(device => ids.includes(String(device.id)) || known.some(each => isSameDevice(device, each)))
    .map(({ id }) => String(id))
  const { successor: _successor, predecessor: _predecessor, ...lasting } = before
  const memory = { ...lasting, managed, volumes: ownVolumes(expected, before) }
  const own = DEVICES.reduce(withOwnDevices, { actual, expected, memory })
  const vm = own.actual
  if (isValues(actual.cloudInit)) {
    const withoutAdapter = networksOf(actual.cloudInit).slice(itemsOf(actual.nics).length)
    const networks = [...itemsOf(vm.nics).map(({ ipConfig }) => ipConfig), ...withoutAdapter]
    const { plainUserData } = valuesOf(expected.cloudInit)
    vm.cloudInit = {
      ...withNetworks(actual.cloudInit, networks, networksOf(expected.cloudInit).length),
      ...(isGiven(plainUserData) && { plainUserData: (await readUserData(api, actual)) ?? plainUserData }),
    }
  }
  // A host that does not respond is no reason to change its VMs.
  if (actual.power === 'unknown' && isGiven(expected.power)) vm.power = expected.power
  vm.deletedWithVm = deletedWithVm(vm.disks, memory.volumes, expected.keepVolumes)
  return own
}
