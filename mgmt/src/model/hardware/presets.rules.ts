import type { Virtualisation } from '../../host/overview/host.schema.ts'
import type { BootFirmware } from '../../storage/storage.schema.ts'
import type { GuestType, VmConfig } from '../vms/vm.schema.ts'
import { LIMITS } from './limits.rules.ts'

/** Firmware and virtualisation type of a VM, which depend on the host and on the image. */
export type Platform = Pick<VmConfig, 'firmware' | 'hardwareVirtualisation'>

/**
 * How far a new VM can grow while it runs. Linux supports it without further settings. Smaller VMs cannot grow their
 * memory: reserving for more costs Linux 64 MiB.
 */
export function presetGrowth({
  guestType,
  cpus,
  memoryMiB,
}: Pick<VmConfig, 'guestType' | 'cpus' | 'memoryMiB'>): Pick<VmConfig, 'maxCpus' | 'maxMemoryMiB'> {
  if (guestType !== 'linux') return {}
  const maxCpus = Math.min(LIMITS.cpus.max, Math.max(8, cpus * 2))
  const maxMemoryMiB = Math.min(LIMITS.memoryMiB.max, Math.max(16_384, memoryMiB * 2))
  return { maxCpus, ...(memoryMiB >= 1024 && { maxMemoryMiB }) }
}

/**
 * A network queue for each CPU, and an I/O thread for four. Each costs the host a thread, so both are capped. Only Linux
 * and Windows are known to use several network queues.
 */
export function presetIo({
  guestType,
  cpus,
}: Pick<VmConfig, 'guestType' | 'cpus'>): Pick<VmConfig, 'networkQueues' | 'ioThreads'> {
  return {
    ...(guestType !== 'other' && cpus > 1 && { networkQueues: Math.min(cpus, 8) }),
    ioThreads: Math.min(Math.ceil(cpus / 4), 4),
  }
}

/** Windows can enable virtualisation-based security when it sees VT-x or AMD-V, and then runs nested and slowly. */
export const presetNesting = ({ guestType }: Pick<VmConfig, 'guestType'>): Pick<VmConfig, 'nestedVirtualisation'> =>
  guestType === 'windows' ? { nestedVirtualisation: 'off' } : {}

/** Requirements of the system's setup: Windows 11 refuses machines without both. */
export const presetSecurity = ({
  guestType,
  firmware,
}: Pick<VmConfig, 'guestType' | 'firmware'>): Pick<VmConfig, 'tpm' | 'secureBoot'> =>
  guestType === 'windows' && firmware === 'uefi' ? { tpm: true, secureBoot: true } : {}

export interface PresetFor {
  guestType?: GuestType
  /** How the host runs guests. */
  virtualisation: Virtualisation
  /** Firmware types that can boot the VM's image; may be unknown or empty. */
  bootFirmware?: readonly BootFirmware[] | undefined
}

/**
 * Why a VM must not be started on a host; undefined when it can. On an emulated processor, QEMU crashes with the whole
 * host when a guest under KVM changes its interrupt priority (CR8) while an interrupt is pending. UEFI firmware and
 * Windows do that all the time.
 */
export function whyHostCannotRun(
  { firmware, hardwareVirtualisation, guestType }: Platform & { guestType?: GuestType },
  virtualisation: Virtualisation,
): string | undefined {
  if (virtualisation !== 'emulated' || !hardwareVirtualisation) return undefined
  if (guestType === 'windows') {
    return 'This host runs in an emulator, which Windows with hardware virtualisation would crash. Turn off hardware virtualisation for this VM: it is then much slower.'
  }
  if (firmware !== 'uefi') return undefined
  return 'This host runs in an emulator, which a VM with both UEFI firmware and hardware virtualisation would crash. Use BIOS firmware, or turn off hardware virtualisation for this VM: it is then much slower.'
}

/**
 * Completes the platform of a new VM with the best options that the host supports: UEFI is preferred to BIOS, and
 * hardware virtualisation to both. The user's choices may still be impossible, see `whyHostCannotRun`.
 */
export function presetPlatform(
  chosen: { [K in keyof Platform]?: Platform[K] | undefined },
  { guestType = 'linux', virtualisation, bootFirmware = [] }: PresetFor,
): Platform {
  const bootable = (['uefi', 'bios'] as const).filter(each => bootFirmware.length === 0 || bootFirmware.includes(each))
  const firmwares = chosen.firmware === undefined ? bootable : [chosen.firmware]
  const accelerated = chosen.hardwareVirtualisation ?? virtualisation !== 'none'
  const candidates = (
    chosen.hardwareVirtualisation === undefined && accelerated ? [true, false] : [accelerated]
  ).flatMap(hardwareVirtualisation => firmwares.map(firmware => ({ firmware, hardwareVirtualisation })))
  const [first] = candidates
  const best =
    candidates.find(candidate => whyHostCannotRun({ ...candidate, guestType }, virtualisation) === undefined) ?? first
  return best ?? { firmware: 'uefi', hardwareVirtualisation: accelerated }
}

/** Explains defaults other than UEFI with hardware virtualisation: a sentence for each reason. */
export function explainPreset(preset: Platform, { virtualisation, bootFirmware = [] }: PresetFor): string[] {
  const notes: string[] = []
  if (preset.firmware === 'bios') {
    if (bootFirmware.length > 0 && !bootFirmware.includes('uefi'))
      notes.push('The image boots with BIOS firmware only.')
    else if (virtualisation === 'emulated' && preset.hardwareVirtualisation) {
      notes.push(
        'This host runs in an emulator. There, BIOS firmware is preset: VMs with UEFI firmware are much slower.',
      )
    }
  }
  if (preset.hardwareVirtualisation) return notes
  if (virtualisation === 'none') notes.push('This host has no hardware virtualisation: the VM is emulated and slow.')
  if (virtualisation === 'emulated') {
    notes.push(
      'This host runs in an emulator, where UEFI firmware and Windows need the VM to be emulated as well: it is very slow.',
    )
  }
  return notes
}
