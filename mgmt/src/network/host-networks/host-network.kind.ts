import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { HostNetworkConfig } from './host-network.schema.ts'

const Settings = z.strictObject({
  config: HostNetworkConfig,
  /** The hosts for which the config was made. Any other host has joined since, and adds itself once. */
  hostIds: z.array(Id),
})
export type Settings = z.infer<typeof Settings>

/** Settings that every host applies for at most `seconds`. */
export const Trial = Settings.extend({ id: Id, seconds: z.number() })
export type Trial = z.infer<typeof Trial>

const Stored = Settings.extend({
  format: z.literal(1),
  /** The trial that became `config`. */
  confirmed: Id.optional(),
  trial: Trial.optional(),
})
export type StoredHostNetworks = z.infer<typeof Stored>

/** All uplinks and host networks are one record, so that a change is confirmed or reverted as a whole. */
export const hostNetworkRecord = defineRecord({ key: 'host-networks/config', schema: Stored, scope: 'shared' })
