import type { GuestCpu } from '../members/member.kind.ts'

/** A host of a cluster. It reports no CPU without KVM, and in its first seconds. */
export interface CpuOfHost {
  readonly name: string
  readonly version: string
  readonly guestCpu?: GuestCpu | undefined
  readonly isWitness?: boolean | undefined
}

/** A model of libvirt with exactly the `features`. */
export interface ClusterCpu {
  readonly model: string
  readonly features: readonly string[]
  /** What the model or the host would add. */
  readonly disabled: readonly string[]
}

type Reporting = CpuOfHost & { readonly guestCpu: GuestCpu }

const reporting = (hosts: readonly CpuOfHost[]) =>
  hosts.filter((host): host is Reporting => host.guestCpu !== undefined && !host.isWitness)

/** By name among equals, so that all hosts choose the same. */
const oldestFirst = (hosts: readonly Reporting[]) =>
  hosts.toSorted((a, b) => a.guestCpu.features.length - b.guestCpu.features.length || (a.name < b.name ? -1 : 1))

/**
 * The CPU for a VM that starts on the host `own`: the features that all hosts of its manufacturer have. A running guest
 * cannot change the manufacturer, so the other hosts do not limit it.
 */
export function clusterCpuOf(own: Reporting, others: readonly CpuOfHost[]): ClusterCpu {
  const peers = [own, ...reporting(others).filter(({ guestCpu }) => guestCpu.vendor === own.guestCpu.vendor)]
  const offers = peers.map(({ guestCpu }) => new Set(guestCpu.features))
  const isCommon = (feature: string) => offers.every(offer => offer.has(feature))
  // Another version may use names that libvirt does not know here.
  const [{ guestCpu: oldest } = own] = oldestFirst(peers.filter(({ version }) => version === own.version))
  const known = new Set([...own.guestCpu.features, ...oldest.features, ...oldest.missing])
  return {
    model: oldest.model,
    features: own.guestCpu.features.filter(isCommon),
    disabled: [...known].filter(feature => !isCommon(feature)),
  }
}

export interface CpuBaseline {
  vendor: string
  model: string
  limitedBy: string[]
}

/** One for each manufacturer. Empty for a standalone host. */
export function cpuBaselinesOf(hosts: readonly CpuOfHost[]): CpuBaseline[] {
  const all = oldestFirst(reporting(hosts))
  if (all.length < 2) return []
  return [...Map.groupBy(all, ({ guestCpu }) => guestCpu.vendor)].map(([vendor, group]) => {
    const fewest = group.filter(({ guestCpu }) => guestCpu.features.length === group[0]?.guestCpu.features.length)
    const limitedBy = fewest.length === group.length ? [] : fewest.map(({ name }) => name)
    return { vendor, model: group[0]?.guestCpu.model ?? '', limitedBy }
  })
}

export function explainCpuBaselines(baselines: readonly CpuBaseline[] = []): string | undefined {
  if (baselines.length === 0) return undefined
  const isMixed = baselines.length > 1
  const parts = baselines.map(
    ({ vendor, model, limitedBy }) =>
      `${model}${isMixed ? ` on ${vendor}` : ''}${limitedBy.length > 0 ? `, limited by ${limitedBy.join(' and ')}` : ''}`,
  )
  const hosts = isMixed ? 'the hosts of one manufacturer' : 'the hosts'
  return `CPU baseline: ${parts.join('; ')}. New VMs use all CPU features that ${hosts} have in common.`
}

const NAMED_FEATURES = 4

/**
 * Why a guest under KVM cannot continue on another host, as text that follows its name. `used` are its features; without
 * them it has all of its host. libvirt also lists some that QEMU derives itself and that no host reports.
 */
export function whyCpuCannotContinue(
  used: readonly string[] | undefined,
  source: GuestCpu | undefined,
  target: GuestCpu | undefined,
): string | undefined {
  if (source === undefined || target === undefined) return undefined
  if (source.vendor !== target.vendor)
    return `has a CPU from ${target.vendor}, and the VM is running on one from ${source.vendor}`
  const offered = new Set(target.features)
  const missing = source.features.filter(feature => !offered.has(feature) && (used?.includes(feature) ?? true))
  if (missing.length === 0) return undefined
  const more = missing.length > NAMED_FEATURES ? ` and ${missing.length - NAMED_FEATURES} more` : ''
  return `lacks CPU features that the running VM uses: ${missing.slice(0, NAMED_FEATURES).join(', ')}${more}`
}

interface Processor {
  readonly model: string
  readonly family?: number | undefined
  readonly addressBits?: number | undefined
  readonly guestCpu?: GuestCpu | undefined
}

/** Whether a guest with the CPU model *Host* finds the same CPU. Many part numbers differ only in cores and clock. */
export function isSameForGuests(a: Processor, b: Processor): boolean {
  const traitsOf = ({ family, addressBits, guestCpu }: Processor) =>
    family && addressBits && guestCpu && [guestCpu.vendor, family, addressBits, guestCpu.features.toSorted()].join()
  return a.model === b.model || (traitsOf(a) !== undefined && traitsOf(a) === traitsOf(b))
}
