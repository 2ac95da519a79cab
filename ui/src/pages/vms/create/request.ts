import type { VmCreate } from '../../../../../mgmt/api-types.ts'
import type { Platform } from '../../../../../mgmt/src/model/hardware/presets.rules.ts'
import { cloudInitRequest } from '../cloud-init/draft.ts'
import { windowsRequest } from '../windows/draft.ts'
import { type DraftField, memoryMiB, type VmDraft, wholeNumber } from './draft.ts'

/** The setup of Windows has no drivers for VirtIO devices. */
export const needsDrivers = ({ guestType, source }: Pick<VmDraft, 'guestType' | 'source'>): boolean =>
  guestType === 'windows' && source === 'iso'

export const isUnattended = (draft: VmDraft): boolean => needsDrivers(draft) && draft.windows.isOn

/** The request that creates a valid draft, on `platform`. The host chooses what that leaves open. */
export function requestOf(draft: VmDraft, platform: Pick<VmDraft, keyof Platform>, withCloudInit = false): VmCreate {
  const hasDisk = draft.withDisk || draft.source === 'image'
  const { version, edition } = draft.windows
  const disk = {
    sizeGiB: wholeNumber(draft.diskGiB) ?? 0,
    imageId: draft.source === 'image' ? draft.diskImageId : null,
    bus: draft.diskBus,
    ...(draft.poolId !== null && { poolId: draft.poolId }),
    ...(draft.provisioning === 'thick' && { provisioning: draft.provisioning }),
  }
  return {
    name: draft.name,
    description: draft.description,
    guestType: draft.guestType,
    cpus: wholeNumber(draft.cpus) ?? 0,
    memoryMiB: memoryMiB(draft.memory) ?? 0,
    ...(platform.firmware && { firmware: platform.firmware }),
    ...(platform.hardwareVirtualisation !== undefined && { hardwareVirtualisation: platform.hardwareVirtualisation }),
    ...(draft.cpuModel !== undefined && { cpuModel: draft.cpuModel }),
    autostart: draft.autostart,
    ...draft.options,
    // The disk comes first so that an installed system boots; while the disk is empty the firmware continues.
    bootOrder: draft.source === 'blank' ? ['disk', 'network'] : ['disk', 'cdrom'],
    cdromImageId: draft.source === 'iso' ? draft.isoId : null,
    ...(needsDrivers(draft) && draft.driversId !== null && { driversImageId: draft.driversId }),
    ...(draft.source === 'image' && draft.cloudImage !== null && { cloudImage: draft.cloudImage }),
    disks: hasDisk ? [disk] : [],
    nics: draft.nics.map(({ networkId, model }) => ({ networkId, model })),
    tags: [...draft.tags],
    ...(draft.folderId !== null && { folderId: draft.folderId }),
    ...(draft.resourcePoolId !== null && { resourcePoolId: draft.resourcePoolId }),
    ...(draft.hostId === null ? { placement: draft.placement } : { hostId: draft.hostId }),
    ...(withCloudInit && { cloudInit: cloudInitRequest(draft.cloudInit) }),
    ...(isUnattended(draft) && { windows: { version, edition, ...windowsRequest(draft.windows, draft.nics.length) } }),
    start: draft.start,
  }
}

/** The control that an error of the API belongs to, from the path of the refused property. */
export function fieldOfPath(path: string, source: VmDraft['source']): DraftField | undefined {
  const head = path.replace(/^body\./, '')
  if (/^disks\.\d+\.imageId$/.test(head)) return 'diskImageId'
  if (head.startsWith('disks')) return 'diskGiB'
  if (head.startsWith('nics')) return 'nics'
  if (head.startsWith('tags')) return 'tags'
  if (head === 'cdromImageId') return source === 'iso' ? 'isoId' : undefined
  if (head === 'memoryMiB') return 'memory'
  if (head === 'name' || head === 'description' || head === 'cpus' || head === 'hostId') return head
  return undefined
}
