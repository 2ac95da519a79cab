import { isDeepStrictEqual } from 'node:util'
import type { Hardware } from '../domain-xml/spec.ts'
import { presetCpuModel } from '../hardware/cpu-level.rules.ts'
import { OPTION_PRESETS } from '../hardware/hardware.rules.ts'
import { presetGrowth, presetSecurity } from '../hardware/presets.rules.ts'
import type { VmConfig, VmUpdate } from '../vm.schema.ts'

/** What the optional settings mean while they are not set. */
const UNSET = {
  ...OPTION_PRESETS,
  driversImageId: null,
  template: false,
  protected: false,
  startOrder: null,
  restartElsewhere: true,
  folderId: null,
}

/**
 * A config with the effective value of every optional setting. A hardware option that is not set keeps what the
 * definition has, because other tools may have changed it there.
 */
export const withEffectiveValues = (config: VmConfig, defined: Hardware | undefined): VmConfig => ({
  ...UNSET,
  ...defined?.options,
  ...config,
  maxCpus: Math.max(config.cpus, config.maxCpus ?? 0),
  maxMemoryMiB: Math.max(config.memoryMiB, config.maxMemoryMiB ?? 0),
})

/** The part of a change that maps directly to the stored config. */
export type Settings = Omit<
  VmUpdate,
  'name' | 'cloudInit' | 'customisation' | 'disks' | 'nics' | 'biosUuid' | 'serialNumber' | 'generationId'
>

/** A VM that outgrows its maximum gets a new one. */
function raisedMaximums(before: VmConfig, next: VmConfig): Partial<VmConfig> {
  const { maxCpus, maxMemoryMiB } = presetGrowth(next)
  return {
    ...(before.maxCpus !== undefined && next.cpus > before.maxCpus && maxCpus && { maxCpus }),
    ...(before.maxMemoryMiB !== undefined && next.memoryMiB > before.maxMemoryMiB && maxMemoryMiB && { maxMemoryMiB }),
  }
}

/**
 * A config with changed settings. `null` gives a setting the value that a new VM would get. A setting that only repeats
 * its effective value is left as it is stored, so that a config that was read can be sent back without effect.
 */
export function withSettings(
  before: VmConfig,
  settings: Settings,
  { defined, commonCpuLevel }: { defined: Hardware | undefined; commonCpuLevel: number | undefined },
): VmConfig {
  const entries = Object.entries(settings).filter(([, value]) => value !== undefined)
  const next: VmConfig = { ...before, ...Object.fromEntries(entries.filter(([, value]) => value !== null)) }
  const defaults: Record<string, unknown> = {
    ...UNSET,
    cdromImageId: null,
    maxCpus: next.cpus,
    maxMemoryMiB: next.memoryMiB,
    ...presetGrowth(next),
    ...presetSecurity(next),
    ...presetCpuModel(commonCpuLevel, next),
  }
  const effective: Record<string, unknown> = withEffectiveValues(before, defined)
  // A maximum without its size, or with a new one, is a choice: it must outlast the change of that size.
  const isChosen = (key: string) =>
    (key === 'maxCpus' && settings.cpus !== before.cpus) ||
    (key === 'maxMemoryMiB' && settings.memoryMiB !== before.memoryMiB)
  const changes = entries
    .map(([key, value]) => [key, value ?? defaults[key]] as const)
    .filter(([key, value]) => isChosen(key) || !isDeepStrictEqual(value, effective[key]))
  return { ...before, ...raisedMaximums(before, next), ...Object.fromEntries(changes) }
}
