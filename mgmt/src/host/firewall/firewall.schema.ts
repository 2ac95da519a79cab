import { z } from 'zod'
import { ConfirmWithin } from '../../core/api/common.schema.ts'
import { withPrefixLength } from '../../core/lib/ip.ts'

const MAX_SOURCES = 32
const Source = z
  .string()
  .overwrite(withPrefixLength)
  .pipe(z.union([z.cidrv4(), z.cidrv6()], 'enter a network with its prefix length, such as 192.0.2.0/24'))

/** Networks that may access the management of a host. */
export const FirewallConfig = z.strictObject({
  sources: z
    .array(Source)
    .max(MAX_SOURCES)
    .meta({ description: 'Networks that can reach the UI and the API, on ports 80 and 443; empty: all networks' }),
})
export type FirewallConfig = z.infer<typeof FirewallConfig>

export const Firewall = z.strictObject({
  config: FirewallConfig,
  state: z.strictObject({
    problem: z.string().nullable().meta({ description: 'Why the config is not in effect; null when it is' }),
  }),
})
export type Firewall = z.infer<typeof Firewall>

export const FirewallUpdate = z.strictObject({ config: FirewallConfig, confirmWithinSeconds: ConfirmWithin })
