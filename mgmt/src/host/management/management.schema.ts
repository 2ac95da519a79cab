import { z } from 'zod'
import { NetworkAnswer } from '../../../../installer/network.schema.ts'
import { ConfirmWithin } from '../../core/api/common.schema.ts'

/** The host's network, in the same format as in the answer file. */
export const ManagementConfig = NetworkAnswer
export type ManagementConfig = NetworkAnswer

export const ManagementNetwork = z.strictObject({
  config: ManagementConfig,
  state: z.strictObject({
    /** Why the configured network is not in use; null when it is. */
    problem: z.string().nullable(),
  }),
})
export type ManagementNetwork = z.infer<typeof ManagementNetwork>

export const ManagementNetworkUpdate = z.strictObject({
  config: ManagementConfig,
  confirmWithinSeconds: ConfirmWithin,
})
