import type { OverlayNetwork } from '../overlay/ovn.render.ts'
import type { PlannedRouter } from './routing.plan.ts'

/** Routers, for the overlay networks that implement them, and for traces. */
export interface RoutingPort {
  /** The routers between these networks; by default between those in the records. */
  plan(networks?: readonly OverlayNetwork[]): Promise<PlannedRouter[]>
  /** The addresses of load balancers, which no adapter may get. */
  reserved(): Promise<{ name: string; address: string }[]>
  /** Calls `listener` when the plan may have changed although the networks have not. */
  onChange(listener: () => void): void
}
