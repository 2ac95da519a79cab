import { z } from 'zod'
import { Description, Id, listOf, Name, shownProject, Timestamp } from '../../core/api/common.schema.ts'
import { open, refersTo } from '../../core/api/field-marks.ts'
import { normalCidr } from '../../core/lib/ip.ts'
import { TagsInput } from '../../model/vms/vm.schema.ts'
import { RULE_PRIORITY } from './precedence.rules.ts'
import { normalProtocol, PROTOCOL_HINT } from './protocols.rules.ts'

export const MAX_RULES = 100
const MAX_CIDRS = 100
export const MAX_VMS = 1000
const MAX_PROJECTS = 1000
const PRIORITIES = `enter a priority from ${RULE_PRIORITY.first} to ${RULE_PRIORITY.last}`

export const TrafficDirection = z.enum(['inbound', 'outbound']).meta({ description: 'as seen from the VM' })
export type TrafficDirection = z.infer<typeof TrafficDirection>

const Cidr = z
  .string()
  .max(64)
  .overwrite(text => normalCidr(text) ?? text)
  .refine(text => normalCidr(text) !== undefined, 'enter an address or a subnet, such as 10.0.0.0/24 or 2001:db8::/32')

export const IpProtocol = z
  .string()
  .overwrite(text => normalProtocol(text) ?? text)
  .refine(text => normalProtocol(text) !== undefined, `enter any, ${PROTOCOL_HINT}`)

/** The other end of the connections that a rule matches. */
export const SecurityPeer = z.discriminatedUnion('type', [
  z.strictObject({ type: open(z.literal('any')) }),
  z.strictObject({
    type: open(z.literal('addresses')),
    cidrs: open(z.array(Cidr).min(1, 'enter an address').max(MAX_CIDRS)),
  }),
  z.strictObject({ type: open(z.literal('group')), securityGroupId: refersTo('security-groups', Id) }),
  z.strictObject({ type: open(z.literal('self')) }).meta({ description: 'the members of the group that has the rule' }),
])
export type SecurityPeer = z.infer<typeof SecurityPeer>

/** Allows or denies connections; replies need no rule. */
export const SecurityRule = z.strictObject({
  id: Id,
  direction: TrafficDirection,
  action: z.enum(['allow', 'deny']).optional().meta({ description: '`allow` when absent' }),
  priority: z
    .number(PRIORITIES)
    .int(PRIORITIES)
    .min(RULE_PRIORITY.first, PRIORITIES)
    .max(RULE_PRIORITY.last, PRIORITIES)
    .optional()
    .meta({
      description: `${RULE_PRIORITY.default} when absent. The matching rule with the lowest number decides; of equal ones, one that denies`,
    }),
  protocol: IpProtocol.meta({ description: `any, ${PROTOCOL_HINT}; icmp includes ICMPv6` }),
  ports: z.string().nullable().meta({ description: 'destination ports, such as `80,8000-8100`; null for all' }),
  peer: SecurityPeer,
  description: z.string().max(200),
  log: z.boolean().meta({ description: 'log the packets that it matches' }),
})
export type SecurityRule = z.infer<typeof SecurityRule>

const Mode = z.enum(['enforce', 'log']).meta({ description: '`log` blocks nothing, and logs what `enforce` would' })
const VmIds = z.array(Id).max(MAX_VMS).meta({ description: 'VMs that are members' })
const Tags = TagsInput.meta({ description: 'VMs with any of these tags are members too; case is ignored' })

/** The projects whose VMs are all members of a mandatory group. */
const Mandatory = z.strictObject({
  scope: z
    .enum(['only', 'all-except'])
    .default('only')
    .meta({ description: '`all-except` includes projects that are created later' }),
  projectIds: z.array(Id).max(MAX_PROJECTS).default([]),
})

export const SecurityGroupConfig = z.strictObject({
  description: Description,
  mode: Mode,
  vmIds: VmIds,
  tags: Tags,
  mandatory: Mandatory.optional().meta({
    description:
      'applies it to all VMs of projects, whose members cannot change it. Its rules come first, and other groups decide what they do not match',
  }),
  rules: z.array(SecurityRule).max(MAX_RULES),
})
export type SecurityGroupConfig = z.infer<typeof SecurityGroupConfig>

/** A firewall at each network adapter of its VMs. It blocks what no rule of a VM's groups allows, in both directions. */
export const SecurityGroup = z.strictObject({
  id: Id,
  name: Name,
  ...shownProject,
  config: SecurityGroupConfig,
  state: z.strictObject({ members: z.number().int().meta({ description: 'number of VMs' }) }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type SecurityGroup = z.infer<typeof SecurityGroup>

const OfRule = {
  hostId: Id,
  direction: TrafficDirection,
  ruleId: Id.nullable().meta({ description: 'null for packets that no rule allows' }),
}

/** Packets that a rule has matched on one host since it was last changed there. Replies are not counted. */
export const SecurityHits = z.strictObject({ ...OfRule, packets: z.number().int() })
export type SecurityHits = z.infer<typeof SecurityHits>
export const SecurityHitsList = listOf(SecurityHits)

export const SecurityLogEntry = z.strictObject({
  ...OfRule,
  at: Timestamp,
  verdict: z.enum(['allowed', 'blocked', 'would-block']),
  protocol: z.string(),
  source: z.string(),
  destination: z.string(),
  port: z.number().int().nullable().meta({ description: 'the destination port' }),
  vmName: z.string().nullable().meta({ description: 'the member at which it was decided' }),
})
export type SecurityLogEntry = z.infer<typeof SecurityLogEntry>
export const SecurityLog = listOf(SecurityLogEntry)
