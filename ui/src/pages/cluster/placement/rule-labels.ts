import type { PlacementRule } from '../../../../../mgmt/api-types.ts'
import { plural } from '../../../util/units.ts'

type Config = PlacementRule['config']

export const RULE_TYPES: Record<Config['type'], { label: string; description: string }> = {
  apart: {
    label: 'Keep apart',
    description: 'Anti-affinity: each on a different host, so that one failure does not stop them all.',
  },
  together: {
    label: 'Keep together',
    description: 'Affinity: all on the same host, for example because of heavy traffic between them.',
  },
  hosts: {
    label: 'Keep on hosts',
    description: 'Host affinity: only on the hosts you choose, for example for licensing.',
  },
}

/** The VMs, tags and hosts that a rule applies to, in a few words. */
export function ruleText({ config, state }: PlacementRule, hostName: (id: string) => string | undefined): string {
  const what = plural(state.vms, 'VM')
  const { type, hostIds, tags, zones = [], scope } = config
  const tagged = tags.length === 0 ? '' : ` (tags: ${tags.join(', ')})`
  const names = [
    ...hostIds.map(id => hostName(id) ?? 'a removed host'),
    ...zones.map(zone => `the hosts of ${zone}`),
  ].join(', ')
  return type === 'hosts' ? `${what}${tagged} on ${names}` : `${what}${tagged}${scope === 'zone' ? ', by zone' : ''}`
}
