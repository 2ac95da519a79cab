import type { OverlayDriver, OverlayState } from './overlay.driver.ts'

export interface SimOverlay extends OverlayDriver {
  /** What was applied last; undefined while OVN is not needed. */
  readonly applied: OverlayState | undefined
  /** For tests: while it is set, OVN is dead and cannot be started. */
  failure: string | null
  /** For tests: ids of the hosts whose tunnels are blocked. */
  readonly blocked: Set<string>
}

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
      const isNeeded = state.networks.length > 0 || state.policy !== undefined
      if (isNeeded && overlay.failure !== null) throw new Error(overlay.failure)
      applied = isNeeded ? state : undefined
    },
    plugged: async () => new Set(),
    observe: async hostIds => ({
      failure: overlay.failure,
      unreachable: hostIds.filter(id => overlay.blocked.has(id)),
    }),
    awaitPort: async () => overlay.failure === null,
  }
  return overlay
}
