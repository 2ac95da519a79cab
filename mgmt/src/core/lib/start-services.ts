import type { Logger } from 'pino'
import type { Service } from '../api/ports.ts'
import { stopInOrder } from './stop-in-order.ts'

const RETRY_MS = 10_000

/**
 * Starts services in the order of `services`. One that fails is retried every ten seconds and does not block the
 * others: a host with a broken pool or hypervisor must still be reachable for repairs.
 */
export function startServices(services: Readonly<Record<string, Service>>, log: Logger) {
  const failed = new Map<string, unknown>()
  const started: [name: string, stop: () => unknown][] = []
  const missing = new Set(Object.keys(services))
  let timer: NodeJS.Timeout | undefined
  let closed = false

  const attempt = async (only: (name: string) => boolean) => {
    for (const [name, service] of Object.entries(services)) {
      if (closed || !only(name)) continue
      try {
        await service.start()
        started.push([name, () => service.close()])
        missing.delete(name)
        if (failed.delete(name)) log.info({ service: name }, 'service started after a retry')
      } catch (error) {
        if (!failed.has(name)) log.error({ err: error, service: name }, 'service could not be started, retrying')
        failed.set(name, error)
      }
    }
    if (failed.size > 0 && !closed) timer = setTimeout(() => void attempt(name => failed.has(name)), RETRY_MS).unref()
  }

  return {
    start: () => attempt(() => true),
    /** Throws while any service has not started, whether it failed or is still waiting for its turn. */
    check(): void {
      if (missing.size > 0) throw new Error(`not started: ${[...missing].join(', ')}`)
    },
    async close(): Promise<void> {
      closed = true
      clearTimeout(timer)
      await stopInOrder(Object.fromEntries(started.reverse()), log)
    },
  }
}
