import type { DiskLimits, HardwareOptions } from '../../model/hardware/hardware.schema.ts'

/** Options in a definition, without the maximums that a VM can grow to. */
export type Options = {
  [K in Exclude<keyof HardwareOptions, 'maxCpus' | 'maxMemoryMiB'>]-?: NonNullable<HardwareOptions[K]>
}

/** Values of a VM for which nothing else was chosen. */
export const OPTION_PRESETS: Options = {
  cpuModel: 'host',
  sockets: 1,
  threads: 1,
  numa: false,
  pinnedCpus: '',
  hugePages: false,
  nestedVirtualisation: 'auto',
  networkQueues: 1,
  ioThreads: 1,
  cpuPriority: 'normal',
  cpuLimitPercent: 100,
  watchdog: 'reset',
  resolution: 'auto',
  tpm: false,
  secureBoot: false,
  clipboard: false,
  usbDevices: [],
  pciDevices: [],
}
export const OPTIONS = Object.keys(OPTION_PRESETS) as (keyof Options)[]

/** Their names in messages and pending changes. */
export const OPTION_NAMES: Record<keyof Options, string> = {
  cpuModel: 'processor model',
  sockets: 'sockets',
  threads: 'threads per core',
  numa: 'virtual NUMA',
  pinnedCpus: 'CPU pinning',
  hugePages: 'huge pages',
  nestedVirtualisation: 'nested virtualisation',
  networkQueues: 'network queues',
  ioThreads: 'I/O threads',
  cpuPriority: 'processor priority',
  cpuLimitPercent: 'processor limit',
  watchdog: 'watchdog',
  resolution: 'display resolution',
  tpm: 'TPM',
  secureBoot: 'Secure Boot',
  clipboard: 'shared clipboard',
  usbDevices: 'USB devices',
  pciDevices: 'PCI devices',
}

export function withPresets(options: { [K in keyof Options]?: Options[K] | undefined }): Options {
  const all = { ...OPTION_PRESETS }
  for (const key of OPTIONS) if (options[key] !== undefined) Object.assign(all, { [key]: options[key] })
  return all
}

/** The options that differ from the presets. */
export const chosenOptions = (options: { [K in keyof Options]?: Options[K] | undefined }): Partial<Options> =>
  Object.fromEntries(
    OPTIONS.flatMap(key =>
      options[key] === undefined || JSON.stringify(options[key]) === JSON.stringify(OPTION_PRESETS[key])
        ? []
        : [[key, options[key]]],
    ),
  )

interface Devices {
  options: Partial<Options>
  disks: readonly { bus: string }[]
}

/** Why the state of a running VM's devices can be neither saved nor migrated, or undefined when it can. */
export function whyNoDeviceState({ options: { pciDevices = [] }, disks }: Devices): string | undefined {
  if (disks.some(({ bus }) => bus === 'nvme')) return 'the state of its NVMe disks cannot be saved'
  return pciDevices.length > 0 ? 'its PCI devices keep a state of their own' : undefined
}

/** Why a snapshot cannot include the memory of a running VM. QEMU can save a clipboard from version 10.1 on. */
export function whyNoMemory(
  devices: Devices & { hardwareVirtualisation?: boolean; hasAddedMemory?: true },
): string | undefined {
  // QEMU would abort.
  if (devices.hasAddedMemory && !devices.hardwareVirtualisation) return 'it is emulated, and has had memory added'
  return whyNoDeviceState(devices) ?? (devices.options.clipboard ? 'it shares its clipboard' : undefined)
}

/** Why this much memory cannot consist of huge pages. */
export const whyNoHugePages = (vm: { hugePages?: boolean | undefined; memoryMiB: number }): string | undefined =>
  vm.hugePages && vm.memoryMiB % 2 !== 0 ? 'With huge pages, the memory must be a multiple of 2 MiB.' : undefined

/** What is wrong with the limits of a disk: QEMU would not start with them. */
export function burstProblem({ iops, burstIops, mibPerSecond, burstMibPerSecond }: DiskLimits): string | undefined {
  const isWrong = (burst: number | undefined, limit: number | undefined) =>
    burst !== undefined && (limit === undefined || burst < limit)
  return isWrong(burstIops, iops) || isWrong(burstMibPerSecond, mibPerSecond)
    ? 'A burst needs a limit, and cannot be below it.'
    : undefined
}

export const CPU_MODELS = [
  {
    value: 'host',
    label: 'Host',
    hint: 'All features of the host’s processor. After a move, those of the new host.',
  },
  {
    value: 'cluster',
    label: 'Cluster baseline',
    hint: 'All features that the hosts have in common when the VM starts.',
  },
  { value: 'x86-64-v2', label: 'x86-64-v2', hint: 'Runs on every host since about 2010.' },
  { value: 'x86-64-v3', label: 'x86-64-v3 (AVX2)', hint: 'Runs on hosts since about 2015, of Intel and AMD.' },
] as const

export const NESTING_CHOICES = [
  { value: 'auto', label: 'Only with the CPU model Host' },
  { value: 'on', label: 'Enabled' },
  { value: 'off', label: 'Disabled' },
] as const

export const WATCHDOG_ACTIONS = [
  { value: 'reset', label: 'Reset the VM' },
  { value: 'poweroff', label: 'Turn the VM off' },
  { value: 'pause', label: 'Pause the VM' },
  { value: 'none', label: 'Do nothing' },
] as const

export const RESOLUTIONS = [
  { value: 'auto', label: 'The guest decides' },
  ...(['1280x720', '1280x800', '1440x900', '1920x1080', '2560x1440'] as const).map(value => ({
    value,
    label: value.replace('x', ' × '),
  })),
] as const

export const CPU_PRIORITIES = [
  { value: 'low', label: 'Low' },
  { value: 'normal', label: 'Normal' },
  { value: 'high', label: 'High' },
] as const

type Chosen = Partial<Record<keyof Options, unknown>> & {
  disks: readonly { id: string; limits?: object | undefined }[]
}

/**
 * `next` as the config of a VM that had `before`. A definition keeps the options that a config omits, because other
 * tools may have set them; so options that were set here before are reset explicitly to their presets.
 */
export function replacing<T extends Chosen>(before: Chosen, next: T): T {
  const undone = OPTIONS.filter(key => before[key] !== undefined && next[key] === undefined)
  const limited = new Set(before.disks.flatMap(({ id, limits }) => (limits === undefined ? [] : [id])))
  return {
    ...next,
    ...Object.fromEntries(undone.map(key => [key, OPTION_PRESETS[key]])),
    disks: next.disks.map(disk => (limited.has(disk.id) ? { limits: {}, ...disk } : disk)),
  }
}
