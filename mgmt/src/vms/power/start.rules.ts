import { formatSize } from '../../core/lib/size.ts'
import { nodeCount } from '../../model/hardware/cpu-layout.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'

/** Why a VM starts. `automatic` is autostart, failover and migration; `reboot` follows a shutdown by the same task. */
export type StartReason = 'user' | 'automatic' | 'reboot' | 'revert' | 'test'

/** A VM that need not exist yet. Without an `id`, its disks, images and networks are not looked at. */
export interface PlannedVm {
  id?: string
  name: string
  hostId: string
  projectId?: string | undefined
  config: VmConfig
}

/** For QEMU, an export and the host. */
const SPARE_MIB = 512

const size = (mib: number) => formatSize(mib * 1024 ** 2)

export const memoryOfAll = (vms: readonly PlannedVm[]): number => vms.reduce((sum, vm) => sum + vm.config.memoryMiB, 0)

/**
 * Memory may be overcommitted: the kernel refuses only a single mapping that exceeds all it has, and QEMU maps each NUMA
 * node on its own. Huge pages are allocated at once.
 */
export function whyTooLarge(config: VmConfig, hostMiB: number): string | undefined {
  if (config.memoryMiB / (config.hugePages ? 1 : nodeCount(config)) <= hostMiB) return undefined
  return `The host does not have enough free memory: the VM needs ${size(config.memoryMiB)}, and the host has ${size(hostMiB)} in total. Reduce the memory of the VM, or choose another host.`
}

/** An unattended test must not make the kernel kill another VM, so tests do not overcommit. */
export function whyNoMemoryForTests(neededMiB: number, availableMiB: number): string | undefined {
  if (neededMiB + SPARE_MIB <= availableMiB) return undefined
  return `The host needs ${size(neededMiB + SPARE_MIB)} of free memory for this boot test.`
}
