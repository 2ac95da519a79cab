import type { Network } from '../../../../mgmt/api-types.ts'

/** The network that a form presets: the oldest one, so that it does not depend on what later ones are called. */
export const firstNetwork = (networks: readonly Network[]): Network | undefined =>
  // Ids sort by time.
  networks.toSorted((a, b) => (a.id < b.id ? -1 : 1))[0]
