import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { Obstacle } from '../../core/api/obstacle.schema.ts'
import type { PowerState } from '../../model/vms/vm.schema.ts'
import { isInProgress, needsItsDevices, otherUserOf } from '../migration/migration.rules.ts'
import { devicesOf } from '../snapshots/saved-settings.rules.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { StoredVm } from '../vm.store.ts'

const KINDS = {
  host_devices: ['blocks', 'edit-hardware', 'PCI or USB devices of the host are attached.'],
  disk_removal: ['blocks', 'edit-hardware', 'A disk is still being removed.'],
  local_network: ['blocks', 'change-network', 'A network exists only on the current host.'],
  snapshot_incomplete: ['blocks', 'delete-snapshots', 'A snapshot is not complete.'],
  snapshot_devices: ['blocks', 'delete-snapshots', 'A snapshot uses devices of the current host.'],
  snapshot_disk: ['blocks', 'delete-snapshots', 'A snapshot contains a disk that now belongs to another VM.'],
  linked_clones: ['blocks', null, 'Linked clones depend on disks on local storage.'],
  local_disk: ['copy', 'move-disks', 'Disks are on local storage.'],
  local_snapshots: ['copy', 'delete-snapshots', 'Disks are on local storage, and have snapshots.'],
  local_iso: ['copy', 'eject-iso', 'The inserted ISO is on local storage.'],
  paused: ['shutdown', 'resume', 'A paused VM cannot be live migrated.'],
  disk_snapshots: ['blocks', 'delete-snapshots', 'A disk with snapshots cannot be moved to another pool.'],
  failover_disabled: ['blocks', 'inspect', 'High availability is disabled in the settings of the VM.'],
} as const satisfies Record<string, [Obstacle['effect'], Obstacle['remedy'], string]>

export function obstacleOf(code: keyof typeof KINDS, vmId: string, resources: ResourceRef[] = []): Obstacle {
  const [effect, remedy, message] = KINDS[code]
  return { code, effect, message, vmId, resources, remedy }
}

const refOf = ({ id, config }: StoredSnapshot): ResourceRef => ({ kind: 'snapshots', id, name: config.title })

export const snapshotsWith = (snapshots: readonly StoredSnapshot[], volumeIds: readonly string[]): ResourceRef[] =>
  snapshots.filter(({ config }) => config.disks.some(({ volumeId }) => volumeIds.includes(volumeId))).map(refOf)

export interface Facts {
  vm: StoredVm
  power: PowerState
  snapshots: readonly StoredSnapshot[]
  /** All VMs. */
  vms: readonly StoredVm[]
  /** The volumes, images and networks of the VM and its snapshots that only its host has. */
  local: readonly ResourceRef[]
  hasLinkedClones: boolean
  /** Why its running hardware cannot be live migrated, as a sentence. */
  whyNotLive: string | undefined
}

/** Everything that ties a VM to its host, whatever the other hosts offer. */
export function obstaclesOf({ vm, power, snapshots, vms, local, hasLinkedClones, whyNotLive }: Facts): Obstacle[] {
  const { id, config } = vm
  const when = (applies: boolean, code: keyof typeof KINDS) => (applies ? [obstacleOf(code, id)] : [])
  const about = (resources: ResourceRef[], code: keyof typeof KINDS) =>
    resources.length > 0 ? [obstacleOf(code, id, resources)] : []
  const ofKind = (kind: string) => local.filter(each => each.kind === kind)
  const where = (test: (snapshot: StoredSnapshot) => boolean) => snapshots.filter(test).map(refOf)
  const networksIn = ({ nics }: StoredVm['config']) =>
    ofKind('networks').filter(network => nics.some(({ networkId }) => networkId === network.id))
  const volumes = ofKind('volumes')
  const onLocalStorage = snapshotsWith(
    snapshots,
    volumes.map(volume => volume.id),
  )
  const sharingDisks = where(snapshot => otherUserOf(vm, [snapshot], vms) !== undefined)
  const hardware = { code: 'hardware_state', effect: 'shutdown', vmId: id, remedy: 'edit-hardware' } as const
  return [
    ...when(devicesOf(config) > 0, 'host_devices'),
    ...when(
      config.disks.some(({ removal }) => removal !== undefined),
      'disk_removal',
    ),
    ...about(networksIn(config), 'local_network'),
    ...about(where(isInProgress), 'snapshot_incomplete'),
    ...about(where(needsItsDevices), 'snapshot_devices'),
    ...about(sharingDisks, 'snapshot_disk'),
    ...when(hasLinkedClones, 'linked_clones'),
    // Disks with snapshots can migrate with their VM, but cannot be moved to a shared pool.
    ...(onLocalStorage.length > 0 ? about(onLocalStorage, 'local_snapshots') : about(volumes, 'local_disk')),
    ...about(ofKind('images'), 'local_iso'),
    ...when(power === 'paused', 'paused'),
    ...(whyNotLive === undefined ? [] : [{ ...hardware, message: whyNotLive, resources: [] }]),
  ]
}
