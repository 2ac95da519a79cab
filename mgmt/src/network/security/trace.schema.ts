import { z } from 'zod'
import { AdapterAddress } from '../../core/api/address.schema.ts'
import { Id } from '../../core/api/common.schema.ts'
import { MAX_PORT } from './ports.rules.ts'
import { PROTOCOL_HINT } from './protocols.rules.ts'
import { IpProtocol } from './security-group.schema.ts'

/** Each end is a network adapter, an address, or both. */
export const NetworkTraceQuery = z.strictObject({
  fromAdapter: Id.optional(),
  fromAddress: AdapterAddress.optional(),
  toAdapter: Id.optional(),
  toAddress: AdapterAddress.optional(),
  protocol: IpProtocol.refine(name => name !== 'any', `enter ${PROTOCOL_HINT}`)
    .default('tcp')
    .meta({ description: PROTOCOL_HINT }),
  port: z.coerce.number().int().min(1).max(MAX_PORT).optional().meta({ description: 'required for TCP and UDP' }),
})
export type NetworkTraceQuery = z.infer<typeof NetworkTraceQuery>

const Verdict = z.enum(['passes', 'blocked', 'unknown'])

export const NetworkTraceStep = z.strictObject({
  title: z.string(),
  verdict: Verdict,
  text: z.string(),
  securityGroupId: Id.nullable(),
  ruleId: Id.nullable().meta({ description: 'the rule that allows or denies the connection' }),
})
export type NetworkTraceStep = z.infer<typeof NetworkTraceStep>

/** The path of a new connection, derived from the settings and the state of the hosts. No packet is sent. */
export const NetworkTrace = z.strictObject({ verdict: Verdict, steps: z.array(NetworkTraceStep) })
export type NetworkTrace = z.infer<typeof NetworkTrace>
