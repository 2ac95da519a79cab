import { withoutCeiling } from '../../model/hardware/lowest-limits.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { wasAttached } from '../devices/attached.rules.ts'
import { burstProblem } from '../hardware/hardware.rules.ts'
import type { ImportPlan } from '../import/plan.rules.ts'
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

/** What an import takes over. A size that the user has changed gets its maximum as in a new VM. */
export function settingsToImport({ source, cpus, memoryMiB }: ImportPlan): OvaSettings['config'] | undefined {
  if (source.settings === undefined) return undefined
  const { maxCpus = 0, maxMemoryMiB = 0, numa, hardwareVirtualisation, ...config } = source.settings.config
  return {
    ...config,
    ...(cpus === source.cpus && { ...(maxCpus >= cpus && { maxCpus }), ...(numa !== undefined && { numa }) }),
    ...(memoryMiB === source.memoryMiB && maxMemoryMiB >= memoryMiB && { maxMemoryMiB }),
    // The host decides whether it can be used.
    ...(hardwareVirtualisation === false && { hardwareVirtualisation }),
  }
}

/** Those that decide how the VM is operated are spelled out: the file may come from a stranger. */
export function describeSettings(plan: ImportPlan): string[] {
  const config = settingsToImport(plan)
  if (config === undefined) return []
  const notable = [
    config.autostart && 'It starts with its host',
    config.template && 'It is a template, unless the import starts it',
    config.protected && 'It is protected against deletion',
    config.restartElsewhere === false && 'High availability does not restart it',
    config.clipboard && 'Its clipboard is shared with the console',
    config.hardwareVirtualisation === false && 'It runs under emulation',
    config.bootOrder?.includes('network') && 'It can boot from the network',
  ]
  return [
    'Boot order, advanced hardware settings, limits and the names of devices',
    ...notable.filter(each => typeof each === 'string'),
  ]
}
