import { withoutCeiling } from '../../model/hardware/lowest-limits.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { wasAttached } from '../devices/attached.rules.ts'
import { burstProblem } from '../hardware/hardware.rules.ts'
import type { Notes } from '../import/source.rules.ts'
import { omittedFromOva } from './omitted-settings.rules.ts'
import { OvaSettings } from './settings.schema.ts'

/** The settings of a VM on their way through an OVA of ours. Pure. */

export function ovaSettingsOf(config: VmConfig): OvaSettings {
  const disks = config.disks.map(disk => ({ attached: wasAttached(disk) }))
  return OvaSettings.parse({
    config,
    tags: config.tags,
    disks: config.disks.map(({ name, limits }) => ({ name, limits: limits && withoutCeiling(limits) })),
    nics: config.nics,
    omitted: omittedFromOva({ ...config, disks }),
  })
}

function areDistinct(devices: readonly { name?: string | undefined }[]): boolean {
  const names = devices.flatMap(({ name }) => name?.toLowerCase() ?? [])
  return new Set(names).size === names.length
}

function parsed(text: string): OvaSettings | undefined {
  try {
    return OvaSettings.parse(JSON.parse(text))
  } catch {
    return undefined
  }
}

/** Settings that no request could make, or that do not fit the devices of the OVF, are left out as a whole. */
export function readOvaSettings(
  text: string | undefined,
  devices: { disks: number; nics: number },
  notes: Notes,
): OvaSettings | undefined {
  const settings = text === undefined ? undefined : parsed(text)
  const isValid =
    settings?.disks.length === devices.disks &&
    settings.nics.length === devices.nics &&
    [settings.disks, settings.nics].every(areDistinct) &&
    settings.disks.every(({ limits }) => limits === undefined || burstProblem(limits) === undefined)
  if (isValid) notes.omitted.push(...settings.omitted)
  else notes.omitted.push(`all settings beyond the hardware, because the file has ${text ? 'invalid ones' : 'none'}`)
  return isValid ? settings : undefined
}
