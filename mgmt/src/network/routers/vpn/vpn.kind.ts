import { z } from 'zod'
import { Id } from '../../../core/api/common.schema.ts'
import { defineKind, defineRecord, type Resource } from '../../../core/kinds/declarations.ts'
import { VpnConfig } from './vpn.schema.ts'

const Stored = VpnConfig.extend({
  keys: z.strictObject({
    privateKey: z.string(),
    publicKey: z.string(),
    preshared: z.string().optional(),
  }),
})
export type StoredVpn = Resource<z.infer<typeof Stored>>

/** Contains private and preshared keys, which must never be part of a response. */
export const vpnKind = defineKind({
  name: 'vpns',
  noun: 'VPN',
  scope: 'cluster',
  restore: 'on-request',
  config: Stored,
  secrets: { 'config.keys.privateKey': 'vpn-private-key', 'config.keys.preshared': 'vpn-preshared-keys' },
  permissions: { read: 'networks:read', write: 'networks:write' },
  references: { routerId: { to: 'routers', ids: config => [config.routerId] } },
})

const Report = z.strictObject({
  format: z.literal(1),
  hostId: Id,
  isRunning: z.boolean(),
  /** By public key, in seconds since 1970. */
  handshakes: z.record(z.string(), z.number()),
  /** The host names of endpoints that cannot be resolved. */
  unresolved: z.array(z.string()).optional(),
})
export type VpnReport = z.infer<typeof Report>

/** What the active host last saw, by the id of the VPN. */
export const vpnReportRecord = defineRecord({ key: 'vpn-reports/', schema: Report, scope: 'cluster' })
