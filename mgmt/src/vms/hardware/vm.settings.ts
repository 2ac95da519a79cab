import { isDeepStrictEqual } from 'node:util'
import { presetGrowth, presetSecurity } from '../../model/hardware/presets.rules.ts'
import type { VmConfig, VmUpdate } from '../../model/vms/vm.schema.ts'
import type { Hardware } from '../domain-xml/spec.ts'
import type { ClusterPresets } from './cluster-cpu.ts'
import { OPTION_PRESETS } from './hardware.rules.ts'

export const SYNC_CLOCK = "Leaving a guest's clock alone"

/** What the optional settings mean while they are not set. */
const UNSET = {
  ...OPTION_PRESETS,
  driversImageId: null,
  template: false,
  protected: false,
  startOrder: null,
  restartElsewhere: true,
  syncClock: true,
  folderId: null,
  resourcePoolId: null,
}

/**
 * A config with the effective value of every optional setting. A hardware option that is not set keeps what the
 * definition has, because other tools may have changed it there. A maximum that is not set stays absent: it follows the
 * size, and a client that sent a value back would pin it.
 */
export const withEffectiveValues = (config: VmConfig, defined: Hardware | undefined): VmConfig => ({
  ...UNSET,
  ...defined?.options,
  ...config,
})

/** The part of a change that maps directly to the stored config. */
export type Settings = Omit<
  VmUpdate,
  'name' | 'cloudInit' | 'customisation' | 'disks' | 'nics' | 'biosUuid' | 'serialNumber' | 'generationId'
>

const MAXIMUMS = ['maxCpus', 'maxMemoryMiB'] as const

/** A VM that outgrows its maximum gets a new one. */
function raisedMaximums(before: VmConfig, next: VmConfig): Partial<VmConfig> {
  const { maxCpus, maxMemoryMiB } = presetGrowth(next)
  return {
    ...(before.maxCpus !== undefined && next.cpus > before.maxCpus && maxCpus && { maxCpus }),
    ...(before.maxMemoryMiB !== undefined && next.memoryMiB > before.maxMemoryMiB && maxMemoryMiB && { maxMemoryMiB }),
  }
}

interface SettingsContext {
  defined: Hardware | undefined
  presets: ClusterPresets
  /** The request sends back a whole config, so the hardware options that it repeats are not choices. */
  isWholeConfig: boolean
}

/**
 * A config with changed settings. `null` gives a setting the value that a new VM would get. A hardware option is stored
 * even if the definition already has that value, which protects it from other tools; any other setting that only repeats
 * its effective value is left as it is stored.
 */
export function withSettings(
  before: VmConfig,
  settings: Settings,
  { defined, presets, isWholeConfig }: SettingsContext,
): VmConfig {
  const entries = Object.entries(settings).filter(([, value]) => value !== undefined)
  const next: VmConfig = { ...before, ...Object.fromEntries(entries.filter(([, value]) => value !== null)) }
  const defaults: Record<string, unknown> = {
    ...UNSET,
    cdromImageId: null,
    ...presetGrowth(next),
    ...presetSecurity(next),
    ...presets(next),
  }
  const effective: Record<string, unknown> = withEffectiveValues(before, defined)
  // A maximum that is sent must also override a raised one.
  const isChosen = (key: string) => MAXIMUMS.some(each => each === key) || (key in OPTION_PRESETS && !isWholeConfig)
  const changes = entries
    .map(([key, value]) => [key, value ?? defaults[key]] as const)
    .filter(([key, value]) => isChosen(key) || !isDeepStrictEqual(value, effective[key]))
  const config: VmConfig = { ...before, ...raisedMaximums(before, next), ...Object.fromEntries(changes) }
  for (const key of [...MAXIMUMS, 'minMemoryMiB'] as const) if (config[key] === undefined) delete config[key]
  return config
}
