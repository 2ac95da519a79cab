import { listNames, readText } from '../files/files.ts'

/** What the definition of a running VM depends on in its host. */
export interface KvmHost {
  /** An Intel CPU whose guests can run a hypervisor. */
  hasNestedVtx: boolean
  /** The address width of the narrowest IOMMU. Only Intel's can be narrower than the CPU's. */
  iommuBits?: number
}

/** Bits 21 to 16 of the capability register are the maximum guest address width, minus one. */
const widthOf = (capabilities: string): number => Number((BigInt(`0x${capabilities.trim()}`) >> 16n) & 0x3fn) + 1

export async function readKvmHost(root = '/sys'): Promise<KvmHost> {
  const units = await listNames(`${root}/class/iommu`)
  const registers = await Promise.all(units.map(unit => readText(`${root}/class/iommu/${unit}/intel-iommu/cap`)))
  const widths = registers.flatMap(register => (register ? widthOf(register) : []))
  return {
    hasNestedVtx: (await readText(`${root}/module/kvm_intel/parameters/nested`))?.trim() === 'Y',
    ...(widths.length > 0 && { iommuBits: Math.min(...widths) }),
  }
}

/** Whether this machine is a guest of KVM or Hyper-V. QEMU's emulator offers neither of their clocks. */
export async function hasParavirtualClock(root = '/sys'): Promise<boolean> {
  const clocks = await readText(`${root}/devices/system/clocksource/clocksource0/available_clocksource`)
  return /kvm-clock|hyperv_clocksource/.test(clocks ?? '')
}
