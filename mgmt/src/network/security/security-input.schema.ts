import { z } from 'zod'
import { Description, Id, Name, wantedProject } from '../../core/api/common.schema.ts'
import { adminOnly, open, refersTo } from '../../core/api/field-marks.ts'
import { newId } from '../../core/lib/id.ts'
import { cidrsOf, normalAddress, normalCidr } from '../../core/lib/ip.ts'
import { parsePorts } from './ports.rules.ts'
import { hasPorts } from './protocols.rules.ts'
import { MAX_RULES, SecurityGroupConfig, SecurityPeer, SecurityRule } from './security-group.schema.ts'

/** Requests for security groups. They generate ids, so pure rules cannot import them. */

const { mode: Mode, vmIds: VmIds, tags: Tags, mandatory: Mandatory } = SecurityGroupConfig.shape

/** Takes `TCP` for `tcp`. */
export const inAnyCase = <T extends z.ZodType>(schema: T) =>
  z.preprocess(value => (typeof value === 'string' ? value.trim().toLowerCase() : value), schema)

/** Takes `any` for the peer of that type, and replaces ranges of addresses with subnets. */
function expandedPeer(peer: unknown, context: z.core.$RefinementCtx): unknown {
  if (typeof peer === 'string' && peer.trim().toLowerCase() === 'any') return { type: 'any' }
  const cidrs = z.object({ cidrs: z.array(z.string().max(100)) }).safeParse(peer).data?.cidrs
  for (const [index, text] of cidrs?.entries() ?? []) {
    const [address, subnet] = [normalAddress(text.trim().replace(/[/ ].*/, '')), normalCidr(text)]
    if (subnet === undefined || subnet.replace(/\/.*/, '') === address) continue
    const message = `Enter ${address} for that address alone, or ${subnet} for its whole subnet.`
    context.addIssue({ code: 'custom', path: ['cidrs', index], message })
  }
  return cidrs === undefined ? peer : { ...Object(peer), cidrs: cidrs.flatMap(each => cidrsOf(each) ?? each) }
}

const RuleInput = SecurityRule.extend({
  id: refersTo('rules', Id)
    .optional()
    .meta({ description: 'of an existing rule, which then keeps its hits and its log' }),
  direction: open(inAnyCase(SecurityRule.shape.direction)),
  action: open(inAnyCase(SecurityRule.shape.action.unwrap()).optional()).meta(SecurityRule.shape.action.meta() ?? {}),
  priority: open(SecurityRule.shape.priority),
  protocol: open(
    z
      .preprocess(value => (typeof value === 'number' ? String(value) : value), SecurityRule.shape.protocol)
      .default('any'),
  ),
  ports: open(
    z
      .preprocess(
        value => (Array.isArray(value) ? `[${value.join()}]` : value),
        z.union([z.number().int(), z.string().max(1000)]).nullable(),
      )
      .default(null),
  ).meta(SecurityRule.shape.ports.meta() ?? {}),
  peer: open(z.preprocess(expandedPeer, SecurityPeer).default({ type: 'any' })),
  description: open(SecurityRule.shape.description.default('')),
  log: open(SecurityRule.shape.log.default(false)),
}).transform(({ id = newId(), ports, ...rule }, context): SecurityRule => {
  const parsed = parsePorts(ports)
  if ('ports' in parsed && (parsed.ports === null || hasPorts(rule.protocol))) return { id, ...rule, ...parsed }
  const message = 'problem' in parsed ? parsed.problem : 'Only TCP and UDP have ports.'
  context.addIssue({ code: 'custom', path: ['ports'], message })
  return z.NEVER
})

const RulesInput = z
  .array(RuleInput)
  .max(MAX_RULES)
  .refine(rules => new Set(rules.map(({ id }) => id)).size === rules.length, 'two rules have the same id')

export const SecurityGroupCreate = z.strictObject({
  name: open(Name),
  ...wantedProject,
  description: open(Description).default(''),
  mode: open(Mode).default('enforce'),
  vmIds: refersTo('vms', VmIds).default([]),
  tags: open(Tags).default([]),
  mandatory: adminOnly(Mandatory),
  rules: open(RulesInput).default([]),
})

export const SecurityGroupUpdate = z
  .strictObject({
    name: open(Name),
    description: open(Description),
    mode: open(Mode),
    vmIds: refersTo('vms', VmIds),
    tags: open(Tags),
    mandatory: adminOnly(Mandatory),
    rules: open(RulesInput),
  })
  .partial()
