import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import type { Ask } from './agent.ts'

const frozenRecord = defineRecord({
  key: 'settings/frozen-guests',
  schema: z.strictObject({ vmIds: z.array(Id) }),
  scope: 'host',
})
/** Time between attempts to thaw a guest whose agent does not comply, and their number. */
const AGAIN_MS = 5_000
const ATTEMPTS = 12
const done = z.unknown()

/**
 * Freezes the file systems of guests, and thaws them again whatever happens: a guest that stays frozen hangs. Frozen
 * guests are recorded first, so that a service that was killed thaws them when it starts.
 */
export function createFreezer(
  { hostStore: store, log }: Pick<Core, 'hostStore' | 'log'>,
  agentOf: (vmId: string) => Ask,
) {
  const timers = new Map<string, NodeJS.Timeout>()
  const frozen = openSingleton(store, frozenRecord)
  const read = async () => (await frozen.get())?.value.vmIds ?? []
  let writing = Promise.resolve()
  const write = (change: (vmIds: string[]) => string[]) => {
    writing = writing
      .catch(() => {})
      .then(async () => {
        await frozen.put({ vmIds: change(await read()) })
      })
    return writing
  }
  const forget = (vmId: string) => write(vmIds => vmIds.filter(id => id !== vmId))
  const thaw = async (vmId: string) => {
    const planned = timers.get(vmId)
    await agentOf(vmId)('guest-fsfreeze-thaw', done)
    // It may have been frozen again in the meantime.
    if (timers.get(vmId) !== planned) return
    clearTimeout(planned)
    timers.delete(vmId)
    await forget(vmId)
  }
  const thawLater = (vmId: string, ms: number, attempts = ATTEMPTS) => {
    const attempt = () =>
      void thaw(vmId).catch(error => {
        log.warn({ err: error, vm: vmId }, 'a frozen guest could not be thawed')
        if (attempts > 1) thawLater(vmId, AGAIN_MS, attempts - 1)
        // It is off, or has to be reset by a user.
        else forget(vmId).catch(() => {})
      })
    timers.set(vmId, setTimeout(attempt, ms).unref())
  }
  return {
    async freeze(vmId: string, seconds: number): Promise<void> {
      await write(vmIds => [...new Set([...vmIds, vmId])])
      // Recorded before the request, which may take effect without a reply.
      clearTimeout(timers.get(vmId))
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
    close() {
      for (const timer of timers.values()) clearTimeout(timer)
    },
  }
}
