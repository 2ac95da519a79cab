import { z } from 'zod'
import { DiskLimits } from '../../model/hardware/hardware.schema.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { VmDisk, VmNic } from '../../model/vms/device-config.schema.ts'
import { TagsInput, VmConfig } from '../../model/vms/vm.schema.ts'

/** The settings that OVF has no words for. Anyone can write such a file, so members of projects can set each of them. */
export const CARRIED = {
  maxCpus: true,
  maxMemoryMiB: true,
  cpuModel: true,
  numa: true,
  nestedVirtualisation: true,
  networkQueues: true,
  ioThreads: true,
  cpuLimitPercent: true,
  watchdog: true,
  resolution: true,
  clipboard: true,
  hardwareVirtualisation: true,
  autostart: true,
  bootOrder: true,
  template: true,
  protected: true,
  restartElsewhere: true,
} as const

/** What our own exports add to an OVF. Fields of newer versions are dropped. */
export const OvaSettings = z.object({
  config: VmConfig.pick(CARRIED).partial().strip(),
  tags: TagsInput,
  disks: z.array(z.object({ name: VmDisk.shape.name, limits: DiskLimits.optional() })).max(LIMITS.disks.max),
  nics: z.array(z.object({ name: VmNic.shape.name })).max(LIMITS.nics.max),
  /** What the VM had, and the file lacks. */
  omitted: z.array(z.string().max(100)).max(50),
})
export type OvaSettings = z.infer<typeof OvaSettings>
