import type { DiskBus, NicModel, VmCreate } from '../../../../../mgmt/api-types.ts'
import type { Platform } from '../../../../../mgmt/src/model/hardware/presets.rules.ts'
import type { GuestType } from '../../../../../mgmt/src/model/vms/vm.schema.ts'
import { GUESTS } from '../../../../../mgmt/src/vms/hardware/guest-os.rules.ts'
import { PURPOSES, type PurposeName, type PurposeOptions } from '../../../../../mgmt/src/vms/hardware/purposes.rules.ts'
import type { Provisioning } from '../../volumes/ProvisioningField.tsx'
import { type CloudInitDraft, EMPTY_CLOUD_INIT } from '../cloud-init/draft.ts'
import { EMPTY_WINDOWS, guessInstallation, type InstallationDraft } from '../windows/draft.ts'

/** The boot medium of the VM: an installer, a ready disk image, or nothing (network boot). */
export type BootSource = 'iso' | 'image' | 'blank'
export type { DiskBus, NicModel }
export type MemoryUnit = 'MiB' | 'GiB'
export type NicDraft = { key: number; networkId: string; model: NicModel; isOfPurpose?: boolean }

/** The form values of a VM: numbers are still text, so that incomplete ones can be shown. */
export type VmDraft = {
  name: string
  /** False while the name is the suggested one, which then follows the selected image. */
  nameTyped: boolean
  description: string
  guestType: GuestType
  /** False while the guest type is the detected one, which then follows the selected image. */
  guestTyped: boolean
  source: BootSource
  isoId: string | null
  diskImageId: string | null
  /** An entry of the catalogue, in place of `diskImageId`. */
  cloudImage: string | null
  /** ISO with VirtIO drivers for the setup of Windows. */
  driversId: string | null
  cpus: string
  memory: { amount: string; unit: MemoryUnit }
  withDisk: boolean
  diskGiB: string
  diskBus: DiskBus
  /** null for the host's own. */
  poolId: string | null
  provisioning: Provisioning
  nics: readonly NicDraft[]
  /** Undefined while it follows the host and the image, like the next one. */
  firmware: Platform['firmware'] | undefined
  hardwareVirtualisation: boolean | undefined
  /** Undefined while it follows the hosts of the cluster. */
  cpuModel: VmCreate['cpuModel']
  autostart: boolean
  tags: readonly string[]
  folderId: string | null
  resourcePoolId: string | null
  /** null for the one that the cluster chooses, by `placement`. */
  hostId: string | null
  placement: 'spread' | 'pack'
  /** Undefined while it follows the image. */
  withCloudInit: boolean | undefined
  cloudInit: CloudInitDraft
  windows: InstallationDraft
  start: boolean
  purpose: PurposeName
  options: PurposeOptions
  /** The fields that the user has set, which a purpose leaves alone. */
  typed: readonly string[]
}

/** Fields that have a control of their own, which is where their errors are shown. */
export type DraftField =
  'name' | 'description' | 'isoId' | 'diskImageId' | 'cpus' | 'memory' | 'diskGiB' | 'nics' | 'tags' | 'hostId'

export const EMPTY_DRAFT: VmDraft = {
  name: '',
  nameTyped: false,
  description: '',
  guestType: 'linux',
  guestTyped: false,
  source: 'iso',
  isoId: null,
  diskImageId: null,
  cloudImage: null,
  driversId: null,
  cpus: '2',
  memory: { amount: '2', unit: 'GiB' },
  withDisk: true,
  diskGiB: '20',
  diskBus: 'virtio',
  poolId: null,
  provisioning: 'thin',
  nics: [],
  firmware: undefined,
  hardwareVirtualisation: undefined,
  cpuModel: undefined,
  autostart: false,
  tags: [],
  folderId: null,
  resourcePoolId: null,
  hostId: null,
  placement: 'spread',
  withCloudInit: undefined,
  cloudInit: EMPTY_CLOUD_INIT,
  windows: { ...EMPTY_WINDOWS, ...guessInstallation('') },
  start: true,
  purpose: 'general',
  options: {},
  typed: [],
}

/** Common sizes; others are typed. */
export const PRESETS = [
  { id: 'tiny', label: 'Tiny', cpus: 1, memoryMiB: 512 },
  { id: 'small', label: 'Small', cpus: 1, memoryMiB: 1024 },
  { id: 'medium', label: 'Medium', cpus: 2, memoryMiB: 2048 },
  { id: 'large', label: 'Large', cpus: 4, memoryMiB: 8192 },
] as const
export type Preset = (typeof PRESETS)[number]

/** A whole positive number, or undefined for other text. */
export function wholeNumber(text: string): number | undefined {
  return /^\d{1,9}$/.test(text.trim()) ? Number(text) : undefined
}

/** Memory in MiB; fractions of a GiB are allowed when the result is whole MiB. Undefined for other text. */
export function memoryMiB(memory: VmDraft['memory']): number | undefined {
  const text = memory.amount.trim().replace(',', '.')
  if (!/^\d{1,9}(\.\d{1,3})?$/.test(text)) return undefined
  const mebibytes = Number(text) * (memory.unit === 'GiB' ? 1024 : 1)
  return Number.isInteger(mebibytes) ? mebibytes : undefined
}

/** A number of MiB in the most readable unit. */
export function memoryOf(mebibytes: number): VmDraft['memory'] {
  return mebibytes % 512 === 0 && mebibytes >= 1024
    ? { amount: String(mebibytes / 1024), unit: 'GiB' }
    : { amount: String(mebibytes), unit: 'MiB' }
}

/** The preset that matches the draft's CPUs and memory, if any. */
export function presetOf(draft: Pick<VmDraft, 'cpus' | 'memory'>): Preset | undefined {
  return PRESETS.find(preset => preset.cpus === wholeNumber(draft.cpus) && preset.memoryMiB === memoryMiB(draft.memory))
}

export type DraftAction =
  | { type: 'set'; values: Partial<Omit<VmDraft, 'nics' | 'name' | 'nameTyped'>> }
  | { type: 'cloudInit'; values: Partial<CloudInitDraft> }
  | { type: 'windows'; values: Partial<InstallationDraft> }
  | { type: 'drivers'; driversId: string | null }
  | { type: 'name'; name: string }
  | { type: 'suggestName'; name: string }
  | { type: 'preset'; preset: Preset }
  | { type: 'image'; image: { id: string; kind: 'iso' | 'disk'; virtualSizeBytes: number } | null }
  | { type: 'cloudImage'; name: string }
  | { type: 'purpose'; purpose: PurposeName; networkIds: readonly string[] }
  | { type: 'guest'; guestType: GuestType; typed: boolean }
  | { type: 'addNic'; networkId: string }
  | { type: 'setNic'; key: number; values: Partial<Omit<NicDraft, 'key'>> }
  | { type: 'removeNic'; key: number }

/** The smallest disk, in GiB, that an image of this size fits into. */
export function leastGiB(virtualSizeBytes: number): number {
  return Math.max(1, Math.ceil(virtualSizeBytes / 2 ** 30))
}

/** The draft with the devices of another guest type, and at least the size that its installer requires. */
function forGuest(draft: VmDraft, guestType: GuestType): VmDraft {
  if (guestType === draft.guestType) return draft
  const { diskBus, nicModel, minMemoryMiB, minDiskGiB } = GUESTS[guestType]
  return {
    ...draft,
    guestType,
    diskBus,
    nics: draft.nics.map(nic => ({ ...nic, model: nicModel })),
    memory: (memoryMiB(draft.memory) ?? 0) < minMemoryMiB ? memoryOf(minMemoryMiB) : draft.memory,
    diskGiB: (wholeNumber(draft.diskGiB) ?? 0) < minDiskGiB ? String(minDiskGiB) : draft.diskGiB,
  }
}

/** The draft with the values of a purpose, except where the user has entered others. */
function forPurpose(draft: VmDraft, purpose: PurposeName, networkIds: readonly string[]): VmDraft {
  const { cpus, memoryMiB, autostart, provisioning, adapters, options } = PURPOSES[purpose]
  const memory = memoryOf(Math.max(memoryMiB, GUESTS[draft.guestType].minMemoryMiB))
  const values = Object.entries({ cpus: String(cpus), memory, autostart, provisioning })
  const added = draft.nics.find(nic => nic.isOfPurpose)
  const next = {
    ...(added ? draftReducer(draft, { type: 'removeNic', key: added.key }) : draft),
    ...Object.fromEntries(values.filter(([key]) => !draft.typed.includes(key))),
    purpose,
    options,
  }
  const [first] = next.nics
  if (first === undefined || next.nics.length >= adapters) return next
  const networkId = networkIds.find(id => id !== first.networkId) ?? first.networkId
  return { ...next, nics: [first, { ...first, key: first.key + 1, networkId, isOfPurpose: true }] }
}

/** The next draft. Pure; selecting an image also enlarges a disk that would be too small for it. */
export function draftReducer(draft: VmDraft, action: DraftAction): VmDraft {
  switch (action.type) {
    case 'set':
      return { ...draft, ...action.values, typed: [...new Set([...draft.typed, ...Object.keys(action.values)])] }
    case 'purpose':
      return forPurpose(draft, action.purpose, action.networkIds)
    case 'cloudImage':
      return { ...draft, source: 'image', cloudImage: action.name, diskImageId: null, withDisk: true }
    case 'cloudInit':
      return { ...draft, cloudInit: { ...draft.cloudInit, ...action.values } }
    case 'windows':
      return { ...draft, windows: { ...draft.windows, ...action.values } }
    case 'drivers': {
      // With the drivers available, setup can use the fast devices.
      const { diskBus, nicModel } = GUESTS[action.driversId === null ? draft.guestType : 'linux']
      const nics = draft.nics.map(nic => ({ ...nic, model: nicModel }))
      return { ...draft, driversId: action.driversId, diskBus, nics }
    }
    case 'name':
      return { ...draft, name: action.name, nameTyped: action.name !== '' }
    case 'suggestName':
      return draft.nameTyped ? draft : { ...draft, name: action.name }
    case 'preset':
      return draftReducer(draft, {
        type: 'set',
        values: { cpus: String(action.preset.cpus), memory: memoryOf(action.preset.memoryMiB) },
      })
    case 'image': {
      const { image } = action
      if (image === null) return draft.source === 'iso' ? { ...draft, isoId: null } : { ...draft, diskImageId: null }
      if (image.kind === 'iso') return { ...draft, source: 'iso', isoId: image.id }
      const least = leastGiB(image.virtualSizeBytes)
      const grown = (wholeNumber(draft.diskGiB) ?? 0) < least ? String(least) : draft.diskGiB
      return { ...draft, source: 'image', diskImageId: image.id, cloudImage: null, diskGiB: grown, withDisk: true }
    }
    case 'guest': {
      if (draft.guestTyped && !action.typed) return draft
      return forGuest({ ...draft, guestTyped: action.typed }, action.guestType)
    }
    case 'addNic': {
      const key = Math.max(0, ...draft.nics.map(nic => nic.key)) + 1
      return {
        ...draft,
        nics: [...draft.nics, { key, networkId: action.networkId, model: GUESTS[draft.guestType].nicModel }],
      }
    }
    case 'setNic':
      return {
        ...draft,
        nics: draft.nics.map(nic =>
          nic.key === action.key ? { key: nic.key, networkId: nic.networkId, model: nic.model, ...action.values } : nic,
        ),
      }
    case 'removeNic': {
      const removed = draft.nics.findIndex(nic => nic.key === action.key)
      const networks = draft.cloudInit.networks.filter((_, index) => index !== removed)
      const nics = draft.nics.filter(nic => nic.key !== action.key)
      const windows = { ...draft.windows, networks: draft.windows.networks.filter((_, index) => index !== removed) }
      return { ...draft, nics, windows, cloudInit: { ...draft.cloudInit, networks } }
    }
  }
}
