/** Parses `list --uuid --name`. */
export function parseDomainList(text: string): { id: string; name: string }[] {
  return text
    .split('\n')
    .map(line => /^([0-9a-f-]{36})\s+(.*\S)\s*$/.exec(line.trim()))
    .flatMap(match => (match?.[1] === undefined || match[2] === undefined ? [] : [{ id: match[1], name: match[2] }]))
}

/** A block of `domstats --raw`: the domain's name and its `key=value` lines. */
export interface DomainStats {
  name: string
  values: ReadonlyMap<string, string>
}

/** Parses `domstats --raw`. */
export function parseDomainStats(text: string): DomainStats[] {
  const domains: { name: string; values: Map<string, string> }[] = []
  for (const line of text.split('\n')) {
    const head = /^Domain: '(.*)'$/.exec(line)
    if (head?.[1] !== undefined) domains.push({ name: head[1], values: new Map() })
    const equals = line.indexOf('=')
    if (head === null && equals !== -1) domains.at(-1)?.values.set(line.slice(0, equals).trim(), line.slice(equals + 1))
  }
  return domains
}

/** An integer of a block; undefined when it is missing or invalid. */
export function numberOf(stats: DomainStats, key: string): number | undefined {
  const text = stats.values.get(key)
  return text === undefined || !/^\d+$/.test(text) ? undefined : Number(text)
}

const stateWithReason = (stats: DomainStats) => `${numberOf(stats, 'state.state')}.${numberOf(stats, 'state.reason')}`

/** VIR_DOMAIN_RUNNING_POSTCOPY and VIR_DOMAIN_PAUSED_POSTCOPY, and both with _FAILED. */
export const isInPostCopy = (stats: DomainStats): boolean =>
  ['1.10', '1.11', '3.12', '3.13'].includes(stateWithReason(stats))

/** VIR_DOMAIN_PAUSED_MIGRATION, or the source of a post-copy migration. */
export const isPausedByMigration = (stats: DomainStats): boolean =>
  ['3.2', '3.12', '3.13'].includes(stateWithReason(stats))

/**
 * Sum of `<group>.<n>.<field>` over all n, for example `rd.bytes` of all disks. Null when one is missing: libvirt
 * leaves out values from QEMU while another operation uses the domain, such as a screenshot.
 */
export function sumOf(stats: DomainStats, group: string, field: string): number | null {
  const count = numberOf(stats, `${group}.count`)
  if (count === undefined) return null
  const values = Array.from({ length: count }, (_, index) => numberOf(stats, `${group}.${index}.${field}`))
  return values.reduce<number | null>((sum, value) => (sum === null || value === undefined ? null : sum + value), 0)
}

/** One line of `virsh event`. */
export interface VirshEvent {
  kind: string
  domain: string
  detail: string
}

/** Events without relevance for us; guests can trigger some of them at any rate. */
const NOISE = new Set([
  'rtc-change',
  'balloon-change',
  'graphics',
  'nic-mac-change',
  'agent-lifecycle',
  'channel-lifecycle',
  'tunable',
])

/** Parses a line like `2026-11-20 20:20:20.123+0000: event 'lifecycle' for domain 'web-1': Started Booted`. */
export function parseEventLine(line: string): VirshEvent | undefined {
  const match = /^\S+ \S+: event '([^']+)' for domain '(.+?)'(?:: ?(.*))?$/.exec(line)
  if (match?.[1] === undefined || match[2] === undefined || NOISE.has(match[1])) return undefined
  return { kind: match[1], domain: match[2], detail: match[3] ?? '' }
}
