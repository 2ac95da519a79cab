import type { SecurityRule, TrafficDirection } from './security-group.schema.ts'

/** Names of OVN's access control lists (ACLs), by which hits and the log find their rules. Pure. */

/** A name has at most 63 characters. The end of an id is its random part. */
const RULE_DIGITS = 12

/** `rule` is a direction for the ACL of packets that no rule allows. */
export const aclName = (groupId: string, rule: Pick<SecurityRule, 'id'> | TrafficDirection): string =>
  `${groupId}/${typeof rule === 'string' ? rule : rule.id.slice(-RULE_DIGITS)}`

/** What each ACL of a group stands for, by its name. */
export const aclsOf = (groupId: string, rules: readonly SecurityRule[]) =>
  new Map<string, { direction: TrafficDirection; ruleId: string | null }>([
    ...rules.map(rule => [aclName(groupId, rule), { direction: rule.direction, ruleId: rule.id }] as const),
    ...(['inbound', 'outbound'] as const).map(
      each => [aclName(groupId, each), { direction: each, ruleId: null }] as const,
    ),
  ])
