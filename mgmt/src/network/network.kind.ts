import { z } from 'zod'
import { defineKind } from '../core/kinds/declarations.ts'
import { Layer2Config, NetworkConfig, OverlayConfig } from './network.schema.ts'

const common = {
  name: 'networks',
  noun: 'network',
  inProjects: true,
  restore: 'preselected',
  permissions: { read: 'networks:read', write: 'networks:write' },
  events: 'manual',
} as const

export const networkKind = defineKind({
  ...common,
  scope: 'owner',
  config: z.strictObject({
    network: NetworkConfig,
    /** Created on the first start: it can be changed, but not deleted. */
    builtIn: z.boolean(),
  }),
  sharedIf: { network: { type: 'bridged' } },
})

/**
 * Overlay networks belong to no host. They are stored apart from the other networks, because earlier versions read all
 * of those, and know no such type.
 */
export const overlayNetworkKind = defineKind({
  ...common,
  scope: 'shared',
  config: z.discriminatedUnion('type', [OverlayConfig, Layer2Config]),
  key: 'settings/overlay-network-',
})
