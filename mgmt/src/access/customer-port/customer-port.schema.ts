import { z } from 'zod'
import { FirewallConfig } from '../../host/firewall/firewall.schema.ts'

/** Features open these when they are needed, so listening succeeds although they are not free. */
const RESERVED = [
  { first: 2379, last: 2382, by: 'clusters' },
  { first: 3300, last: 3300, by: 'Ceph' },
  { first: 5900, last: 5900, by: 'remote-viewer' },
  { first: 6789, last: 7568, by: 'Ceph' },
  { first: 7946, last: 7946, by: 'clusters' },
  { first: 8069, last: 8069, by: 'network boot' },
]
const RANGE = 'enter a port from 1024 to 32767'

export const CustomerPortSettings = z.strictObject({
  enabled: z.boolean().default(false),
  port: z
    .number()
    .int()
    .min(1024, RANGE)
    // Outgoing connections take the ports above.
    .max(32_767, RANGE)
    .superRefine((port, context) => {
      const reserved = RESERVED.find(({ first, last }) => port >= first && port <= last)
      if (reserved !== undefined) context.addIssue(`port ${port} is reserved for ${reserved.by}`)
    })
    .default(8443)
    .meta({ description: 'TCP port on every host' }),
  sources: FirewallConfig.shape.sources
    .default([])
    .meta({ description: 'Networks that can reach it; empty: all networks' }),
})
export type CustomerPortSettings = z.infer<typeof CustomerPortSettings>
