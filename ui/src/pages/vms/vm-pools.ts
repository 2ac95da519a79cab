import type { Pool } from '../../../../mgmt/api-types.ts'

/** The pools for volumes that all of these hosts use. */
export const poolsOfHosts = (pools: readonly Pool[], hostIds: readonly string[]): Pool[] =>
  pools.filter(
    ({ config, state }) =>
      state.content.includes('volumes') && (config.shared || hostIds.every(hostId => hostId === config.hostId)),
  )
