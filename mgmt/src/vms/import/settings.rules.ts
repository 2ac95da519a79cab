// Only types of schemas: `lqx` bundles this file, and is built without zod.
import type { OvaSettings } from '../ovf/settings.schema.ts'
import type { ImportPlan } from './plan.rules.ts'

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
