import { gatewayOf } from '../../nat.rules.ts'
import type { RouterDriver } from '../router.driver.ts'
import { backendKey, type Endpoint, type PlannedBalancer } from '../routing.plan.ts'

/** Between checks, and for each of them. */
export const CHECK_MS = 1_000
/** One lost packet does not remove a backend. */
const FAILURES = 2

/** Checks the backends that run on this host. */
export function createBackendMonitor(driver: Pick<RouterDriver, 'probe'>) {
  /** For each healthy backend, how many checks in a row it has failed. */
  let failures = new Map<string, number>()

  const passes = async ({ protocol, targetPort: port, check }: PlannedBalancer, backend: Endpoint) => {
    if (check.type === 'none') return true
    const target = { from: gatewayOf(backend), address: backend.address, port, timeoutMs: CHECK_MS }
    return await driver.probe(target, check.type === 'http' ? check : { type: protocol })
  }

  return {
    /** Continues from what an earlier process of the service has found. */
    resume(healthy: readonly string[]) {
      failures = new Map(healthy.map(key => [key, 0]))
    },

    healthy: () => [...failures.keys()].sort(),

    async check(balancers: readonly PlannedBalancer[], runsHere: (backend: Endpoint) => boolean): Promise<void> {
      const checks = balancers.flatMap(balancer =>
        balancer.backends.filter(runsHere).map(async backend => {
          const key = backendKey(balancer, backend)
          return [key, (await passes(balancer, backend)) ? 0 : (failures.get(key) ?? FAILURES) + 1] as const
        }),
      )
      failures = new Map((await Promise.all(checks)).filter(([, count]) => count < FAILURES))
    },
  }
}
