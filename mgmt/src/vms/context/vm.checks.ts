import { randomBytes } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import { type InProject, isSameProject } from '../../core/api/project-id.ts'
import type { MaintenancePort } from '../../host/maintenance/maintenance.port.ts'
import type { HostPort, PlatformPort } from '../../host/overview/host.port.ts'
import { type CpuLayout, whyCannotPin, whyNotThisLayout } from '../../model/hardware/cpu-layout.rules.ts'
import { type Platform, whyHostCannotRun } from '../../model/hardware/presets.rules.ts'
import type { DiskBus } from '../../model/vms/devices.schema.ts'
import type { Provisioning } from '../../model/vms/provisioning.schema.ts'
import { type ReturningVms, refuseReservedName } from '../../model/vms/returning.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { NetworkPort } from '../../network/network.port.ts'
import type { Candidate } from '../../network/security/membership.rules.ts'
import type { ImageForVm, StoragePort } from '../../storage/storage.port.ts'
import { type Booting, whyNotTheseBuses } from '../devices/devices.rules.ts'
import type { FolderService } from '../folders/folder.service.ts'
import type { GuestReports } from '../guest/reports.ts'
import { whyNoHugePages } from '../hardware/hardware.rules.ts'
import type { VmRecords } from '../vm.store.ts'
import { staticAddressCheck } from './static-addresses.ts'
import { refuseHeld, type VolumeHolders } from './volume-holders.ts'

/** A random MAC address in the range that QEMU and libvirt use for guests. */
export function newMac(): string {
  return ['52', '54', '00', ...(randomBytes(3).toString('hex').match(/../g) ?? [])].join(':')
}

const invalid = (message: string, field: string) => new ApiError('invalid_request', message, { details: { field } })

/** An image of any host of the cluster. */
export type Medium = Omit<ImageForVm, 'path'>

export interface Checks {
  /** All throw `invalid_request` (or `in_use`, `illegal_state`) with a hint for the user. */
  host(hostId: string, maintenance?: { mayBeEntering: boolean }): void
  /** The VM cannot crash the host. */
  platform(platform: Platform & Pick<VmConfig, 'guestType'>, hostId: string): void
  /** The NUMA nodes and the pinning of the VM fit its CPUs, and those of the host. */
  cpuLayout(vm: CpuLayout & Pick<VmConfig, 'cpus'>, hostId: string): void
  memory(vm: Pick<VmConfig, 'memoryMiB' | 'hugePages'>): void
  /** The VM can have disks on these buses, and boot from the first. */
  disks(vm: Booting, buses: readonly DiskBus[]): void
  iso(imageId: string): Promise<Medium>
  diskImage(imageId: string, sizeGiB: number): Promise<Medium>
  /** The host has the pool, and the pool supports such volumes; without an id it uses its own. */
  pool(poolId: string | undefined, provisioning?: Provisioning): Promise<void>
  addresses: NetworkPort['checkAddresses']
  staticAddresses: ReturnType<typeof staticAddressCheck>
  /** The gateway and the DNS servers that a NAT or overlay network tells its guests. */
  routing: NetworkPort['routingOf']
  /** With `vm`, also that its security groups can be enforced there. */
  network(networkId: string, vm?: Candidate): Promise<void>
  /** The MAC address is unused, also among `more` of the same request. */
  mac(mac: string, more: readonly string[]): void
  folder(folderId: string): Promise<void>
  /** For dry runs; the store enforces unique names when it writes. Throws `name_taken`. */
  name(vm: InProject & { name: string; id?: string }): void
  /** No VM is going to fail back under this name. Throws `name_taken`. */
  unreservedName(vm: InProject & { name: string; id?: string }): Promise<void>
  /** The volume exists, is ready, and is not used by a VM. */
  volume(volumeId: string): Promise<void>
}

/** Validates the references in a request before anything is changed. */
export function createChecks(
  records: VmRecords,
  storage: StoragePort,
  networks: NetworkPort,
  hosts: HostPort & PlatformPort,
  folders: Pick<FolderService, 'get'>,
  maintenance: MaintenancePort,
  holders: VolumeHolders & { returningVms: ReturningVms },
  reports: Pick<GuestReports, 'of'>,
): Checks {
  /** A missing resource is an error in the request, not a 404. */
  const refers = async <T>(field: string, lookup: Promise<T>): Promise<T> => {
    try {
      return await lookup
    } catch (error) {
      if (error instanceof ApiError && error.code === 'not_found') throw invalid(error.message, field)
      throw error
    }
  }
  return {
    host(hostId, { mayBeEntering } = { mayBeEntering: false }) {
      if (!hosts.hostIds().includes(hostId)) throw invalid(`There is no host with the id ${hostId}.`, 'hostId')
      if (mayBeEntering && maintenance.stateOf(hostId) === 'entering') return
      const reason = maintenance.whyNoVms(hostId)
      if (reason !== undefined)
        throw new ApiError('illegal_state', `${reason}. End that, or choose another host.`, {
          details: { field: 'hostId' },
        })
    },
    platform(platform, hostId) {
      const reason = whyHostCannotRun(platform, hosts.virtualisation(hostId))
      if (reason !== undefined) throw invalid(reason, 'firmware')
    },
    cpuLayout(vm, hostId) {
      const problem = whyNotThisLayout(vm)
      if (problem !== undefined) throw invalid(problem.reason, problem.field)
      const reason = whyCannotPin(vm, hosts.cpuNodes(hostId))
      if (reason !== undefined)
        throw invalid(`${hosts.hostName(hostId)} ${reason}. Change the CPU pinning.`, 'pinnedCpus')
    },
    memory(vm) {
      const reason = whyNoHugePages(vm)
      if (reason !== undefined) throw invalid(reason, 'memoryMiB')
    },
    disks(vm, buses) {
      const reason = whyNotTheseBuses(vm, buses)
      if (reason !== undefined) throw invalid(reason, 'bus')
    },
    async iso(imageId) {
      const image = await refers('cdromImageId', storage.describeImage(imageId))
      if (image.kind !== 'iso')
        throw invalid(`"${image.name}" is a disk image; choose an ISO for the CD-ROM.`, 'cdromImageId')
      return image
    },
    async diskImage(imageId, sizeGiB) {
      const image = await refers('imageId', storage.describeImage(imageId))
      if (image.kind !== 'disk') throw invalid(`"${image.name}" is an ISO; put it into the CD-ROM drive.`, 'imageId')
      const needed = Math.ceil(image.virtualSizeBytes / 1024 ** 3)
      if (sizeGiB < needed) throw invalid(`A disk made from "${image.name}" needs at least ${needed} GiB.`, 'sizeGiB')
      return image
    },
    async pool(poolId, provisioning) {
      if (poolId !== undefined) await refers('poolId', (async () => storage.requirePool(poolId, provisioning))())
    },
    async network(networkId, vm) {
      await refers('networkId', networks.attachment(networkId, vm))
    },
    addresses: (nic, vm) => networks.checkAddresses(nic, vm),
    staticAddresses: staticAddressCheck(records, networks, reports),
    routing: networkId => networks.routingOf(networkId),
    async folder(folderId) {
      await refers('folderId', folders.get(folderId))
    },
    name({ name, id, projectId }) {
      const isTaken = [...records.complete()].some(
        vm => vm.id !== id && isSameProject(vm, { projectId }) && vm.name.toLowerCase() === name.toLowerCase(),
      )
      if (isTaken)
        throw new ApiError('name_taken', `There is already a virtual machine named "${name}". Choose another name.`, {
          details: { name },
        })
    },
    unreservedName: async vm => refuseReservedName(await holders.returningVms(vm.name), vm),
    mac(mac, more) {
      const owner = [...records.complete()].find(vm => vm.config.nics.some(nic => nic.mac === mac))
      if (owner !== undefined)
        throw new ApiError('in_use', `The address ${mac} belongs to "${owner.name}". Choose another.`)
      if (more.includes(mac)) throw invalid(`The MAC address ${mac} is used twice.`, 'mac')
    },
    async volume(volumeId) {
      const { name } = await refers('volumeId', storage.volumeForVm(volumeId))
      const user = [...records.complete()].find(vm => vm.config.disks.some(disk => disk.volumeId === volumeId))
      if (user !== undefined)
        throw new ApiError('in_use', `"${name}" is a disk of "${user.name}". Remove it there first.`)
      refuseHeld(holders.holderOf(volumeId))
      await storage.refuseDisputed(volumeId)
    },
  }
}
