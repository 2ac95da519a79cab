import type { Times } from '../failover.rules.ts'
import type { GuardDriver } from './guard.driver.ts'
import type { GuardState, Order } from './guard.rules.ts'
import { createGuard, type GuardLog, type LeaseLink } from './guard.ts'

/** The real guard inside the service, because a simulated host ends with that. Its VMs write nothing, so they need no pause. */
export function createSimGuard(parts: {
  link: LeaseLink
  times: Times
  log: GuardLog
  isOn(vmId: string): boolean
  end(vmId: string): Promise<void>
}): GuardDriver {
  const now = () => performance.now()
  let order: Order | undefined
  let state: GuardState = {}
  let heartbeat: number | undefined
  let isClosed = false
  let running: { stop: AbortController; ended: Promise<void> } | undefined

  const create = () =>
    createGuard({
      ...parts,
      host: {
        now,
        hasAny: vmIds => vmIds.some(parts.isOn),
        pause: () => true,
        resume() {},
        modified: async () => [],
        kill(vmIds) {
          for (const id of vmIds.filter(parts.isOn)) parts.end(id).catch(error => parts.log('warning', String(error)))
        },
        watchdog: { timeoutMs: 0, isHardware: true, feed() {} },
        reset() {},
      },
      mailbox: {
        order: () => order,
        heartbeat: () => heartbeat,
        state: () => state,
        save(next) {
          state = next
        },
      },
    })
  const end = async () => {
    running?.stop.abort()
    await running?.ended
    running = undefined
  }

  return {
    now,
    async start() {
      if (isClosed) return
      const stop = new AbortController()
      running ??= { stop, ended: create().run(stop.signal) }
    },
    order: () => order,
    setOrder(next) {
      order = next
    },
    state: () => state,
    heartbeat() {
      heartbeat = now()
    },
    async stop() {
      await end()
      order = undefined
      state = {}
    },
    async close() {
      isClosed = true
      await end()
    },
  }
}
