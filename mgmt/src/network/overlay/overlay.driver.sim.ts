import type { OverlayDriver, OverlayState } from './overlay.driver.ts'
import type { OverlayNetwork } from './ovn.render.ts'
import { standbysIn, virtualAddressIn } from './virtual/virtual.rules.ts'

export interface SimOverlay extends OverlayDriver {
  /** What was applied last; undefined while OVN is not needed. */
  readonly applied: OverlayState | undefined
  /** For tests: while it is set, OVN is dead and cannot be started. */
  failure: string | null
  /** For tests: ids of the hosts whose tunnels are blocked. */
  readonly blocked: Set<string>
}

/** Of the simulated guests that share an address, the first one with a connected adapter has it. */
const announcementsIn = (network: OverlayNetwork) =>
  standbysIn(network, () => true).flatMap(({ port, address }) => {
    const sharing = virtualAddressIn([network], address)?.adapterIds
    const first = network.ports.find(({ id, connected }) => connected && sharing?.includes(id))
    return first ? [[port, first.id] as const] : []
  })

/** Overlay networks in memory. */
export function createSimOverlay(): SimOverlay {
  let applied: OverlayState | undefined
  const overlay: SimOverlay = {
    get applied() {
      return applied
    },
    failure: null,
    blocked: new Set(),
    publicKey: async () => Buffer.alloc(32, 7).toString('base64'),
    async apply(state) {
      const isNeeded = [...state.networks, ...(state.layer2 ?? [])].length > 0 || state.policy !== undefined
      if (isNeeded && overlay.failure !== null) throw new Error(overlay.failure)
      applied = isNeeded ? state : undefined
    },
    plugged: async () => new Set(),
    observe: async hostIds => ({
      failure: overlay.failure,
      unreachable: hostIds.filter(id => overlay.blocked.has(id)),
    }),
    awaitAnnouncements: async () => new Map(applied?.networks.flatMap(announcementsIn)),
    askFor: async () => {},
    awaitPort: async () => overlay.failure === null,
  }
  return overlay
}
