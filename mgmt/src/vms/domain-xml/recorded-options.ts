import { attribute, type El } from '../../core/lib/xml.ts'
import { HardwareOptions } from '../../model/hardware/hardware.schema.ts'
import { OPTION_PRESETS, type Options } from '../hardware/hardware.rules.ts'
import { ownMetadata } from './spec.ts'

/**
 * Options that our metadata records, because the other elements do not always show them: a VM may have no adapter yet,
 * and the layout of its CPUs and memory is written out only when it starts.
 */
const NAMES = {
  cpuModel: 'cpu-model',
  networkQueues: 'network-queues',
  numa: 'numa',
  pinnedCpus: 'pinned-cpus',
  hugePages: 'huge-pages',
  nestedVirtualisation: 'nested',
} as const
type Recorded = keyof typeof NAMES

/** Records those that are set in `config`. */
export function recordOptions(root: El, config: Pick<HardwareOptions, Recorded>): void {
  const own = ownMetadata(root)
  if (own === undefined) return
  for (const key of Object.keys(NAMES) as Recorded[]) {
    const value = config[key]
    if (value === undefined) continue
    // The other models are recognised by their names.
    const isImplied = key === 'cpuModel' ? value !== 'cluster' : value === OPTION_PRESETS[key]
    if (isImplied) Reflect.deleteProperty(own.attributes, NAMES[key])
    else own.attributes[NAMES[key]] = String(value)
  }
}

export function recordedOptions(root: El): Pick<Options, Exclude<Recorded, 'cpuModel'>> & { cpuModel?: 'cluster' } {
  const own = ownMetadata(root)
  const read = (key: Recorded) => attribute(own, NAMES[key])
  const { networkQueues, pinnedCpus, nestedVirtualisation } = HardwareOptions.shape
  return {
    ...(read('cpuModel') === 'cluster' && { cpuModel: 'cluster' }),
    networkQueues: networkQueues.safeParse(Number(read('networkQueues') ?? 1)).data ?? 1,
    numa: read('numa') === 'true',
    pinnedCpus: pinnedCpus.safeParse(read('pinnedCpus')).data ?? '',
    hugePages: read('hugePages') === 'true',
    nestedVirtualisation: nestedVirtualisation.safeParse(read('nestedVirtualisation')).data ?? 'auto',
  }
}
