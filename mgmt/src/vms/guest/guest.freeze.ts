import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { Ask } from './agent.ts'

const frozenRecord = defineRecord({
  key: 'settings/frozen-guests',
  schema: z.strictObject({ vmIds: z.array(Id) }),
  scope: 'host',
})
/** How often and how long a guest whose agent does not comply is asked to thaw. */
const RETRY_MS = 5_000
const GIVE_UP_MS = 60_000
const done = z.unknown()

/**
 * Freezes the file systems of guests, and thaws them again whatever happens: a guest that stays frozen hangs. Frozen
 * guests are recorded first, so that a service that was killed thaws them when it starts.
 */
export function createFreezer(
  { hostStore: store, workers, log }: Pick<Core, 'hostStore' | 'workers' | 'log'>,
  agentOf: (vmId: string) => Ask,
) {
  /** When each frozen guest is to be thawed. */
  const deadlines = new Map<string, number>()
  const frozen = openSingleton(store, frozenRecord)
  const read = async () => (await frozen.get())?.value.vmIds ?? []
  const inTurn = inTurns()
  const write = (change: (vmIds: string[]) => string[]) =>
    inTurn(async () => frozen.put({ vmIds: change(await read()) }))
  const forget = async (vmId: string, deadline: number | undefined) => {
    // The guest may have been frozen again in the meantime.
    if (deadlines.get(vmId) !== deadline) return
    deadlines.delete(vmId)
    await write(vmIds => vmIds.filter(id => id !== vmId))
  }
  const thaw = async (vmId: string) => {
    const deadline = deadlines.get(vmId)
    await agentOf(vmId)('guest-fsfreeze-thaw', done)
    await forget(vmId, deadline)
  }
  const worker = workers.addKeyed('frozen-guests', {
    title: 'Thawing frozen guests',
    retryMs: RETRY_MS,
    maxRetryMs: RETRY_MS,
    mayHang: true,
    async run(vmId, { again }) {
      const deadline = deadlines.get(vmId)
      if (deadline === undefined) return
      if (performance.now() < deadline) return again(deadline - performance.now())
      await thaw(vmId).catch(async error => {
        if (performance.now() < deadline + GIVE_UP_MS) throw error
        log.warn({ err: error, vm: vmId }, 'a frozen guest could not be thawed: it is off, or has to be reset')
        await forget(vmId, deadline)
      })
    },
  })
  const thawLater = (vmId: string, ms: number) => {
    deadlines.set(vmId, performance.now() + ms)
    worker.wake(vmId)
  }
  return {
    async freeze(vmId: string, seconds: number): Promise<void> {
      await write(vmIds => [...new Set([...vmIds, vmId])])
      // Recorded before the request, which may take effect without a reply.
      thawLater(vmId, seconds * 1000)
      try {
        await agentOf(vmId)('guest-fsfreeze-freeze', done)
      } catch (error) {
        await thaw(vmId).catch(() => {})
        throw error
      }
    },
    thaw,
    /** Thaws guests that were frozen when the service was killed. */
    async resume(): Promise<void> {
      for (const vmId of await read()) thawLater(vmId, 0)
    },
  }
}
