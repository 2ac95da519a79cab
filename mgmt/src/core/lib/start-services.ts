import type { Core, Service } from '../api/ports.ts'
import { stopInOrder } from './stop-in-order.ts'

const RETRY_MS = 10_000

/**
 * Starts services in the order of `services`. One that fails is retried every ten seconds and does not block the
 * others: a host with a broken pool or hypervisor must still be reachable for repairs.
 */
export function startServices(services: Readonly<Record<string, Service>>, core: Pick<Core, 'workers' | 'log'>) {
  const started: [name: string, stop: () => unknown][] = []
  const missing = new Map(Object.entries(services))
  const workers = core.workers.group()

  const startMissing = async () => {
    const errors: Error[] = []
    for (const [name, service] of missing) {
      if (workers.signal.aborted) return
      try {
        await service.start()
        started.push([name, () => service.close()])
        missing.delete(name)
      } catch (cause) {
        errors.push(new Error(`${name}: ${cause instanceof Error ? cause.message : cause}`, { cause }))
      }
    }
    if (errors.length > 0) throw new AggregateError(errors, errors.map(({ message }) => message).join('; '))
  }

  return {
    start(): Promise<void> {
      // The health check `services` raises the alert.
      const options = { title: 'Starting the service', retryMs: RETRY_MS, maxRetryMs: RETRY_MS, alert: false } as const
      return workers.recover('start', { ...options, run: startMissing }).attempted
    },
    /** Throws while any service has not started, whether it failed or is still waiting for its turn. */
    check(): void {
      if (missing.size > 0) throw new Error(`not started: ${[...missing.keys()].join(', ')}`)
    },
    async close(): Promise<void> {
      // A start that hangs must not keep the others from stopping.
      void workers.close()
      await stopInOrder(Object.fromEntries(started.reverse()), core.log)
    },
  }
}
