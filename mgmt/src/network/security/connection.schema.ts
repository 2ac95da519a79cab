import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { normalAddress } from '../../core/lib/ip.ts'
import { MAX_PORT } from './ports.rules.ts'

const Address = z.string().refine(text => normalAddress(text) === text)
const Port = z.number().int().min(0).max(MAX_PORT)

/** Of one VM, so that they fit into a message between hosts. */
export const MAX_CONNECTIONS = 4_000

/** The connections that security groups have allowed, which migrate with their VM. Hosts send this to each other. */
export const OpenConnections = z
  .array(
    z.object({
      adapterId: Id,
      protocol: z.enum(['tcp', 'udp']),
      source: Address,
      destination: Address,
      sourcePort: Port,
      port: Port,
      /** Where a load balancer has sent it. */
      backend: z.object({ address: z.ipv4(), port: Port }).optional(),
    }),
  )
  .max(MAX_CONNECTIONS)
export type OpenConnection = z.infer<typeof OpenConnections>[number]
