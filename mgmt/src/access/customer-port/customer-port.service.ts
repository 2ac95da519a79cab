import { z } from 'zod'
import type { Core } from '../../core/api/ports.ts'
import { NEVER_SAVED } from '../../core/api/system-setting.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { CustomerPortSettings } from './customer-port.schema.ts'
import type { PortFilter } from './filter.driver.ts'
import type { Listener } from './listener.ts'

const customerPortRecord = defineRecord({
  key: 'settings/customer-port',
  schema: z.strictObject({ format: z.literal(1), settings: CustomerPortSettings }),
  scope: 'installation',
})

export type CustomerPortService = ReturnType<typeof createCustomerPortService>

/** Keeps the port for customers and its packet filter as the settings say, on every host. */
export function createCustomerPortService(
  core: Pick<Core, 'store' | 'events' | 'workers' | 'log'>,
  filter: PortFilter,
) {
  const record = openSingleton(core.store, customerPortRecord)
  const workers = core.workers.group()
  const inTurn = inTurns()
  /** A connection can outlive its listener for a moment, so a port is never forgotten. */
  const usedPorts = new Set<number>()
  let listen: ((port: number) => Promise<Listener>) | undefined
  let listener: Listener | undefined

  const get = async () => {
    const found = await record.get()
    return {
      settings: found?.value.settings ?? CustomerPortSettings.parse({}),
      revision: found?.revision ?? NEVER_SAVED,
    }
  }
  const closeListener = () => {
    listener?.close()
    listener = undefined
  }
  /** A port is never open without its filter. */
  const apply = async (settings: CustomerPortSettings) => {
    const { enabled, port } = settings
    if (!enabled || listener?.port !== port) closeListener()
    await filter.apply(settings)
    if (!enabled || listener !== undefined || listen === undefined) return
    listener = await listen(port)
    usedPorts.add(port)
  }
  const applyStored = async () => await apply((await get()).settings)

  return {
    usedPorts: usedPorts as ReadonlySet<number>,
    get,

    /** Tries the settings on this host first. Throws `etag_mismatch`, and `illegal_state` for a port that is in use. */
    change: (settings: CustomerPortSettings, revision: number) =>
      inTurn(async () => {
        try {
          await apply(settings)
          if ((await record.put({ format: 1, settings }, revision)) === undefined) throw changedMeanwhile()
        } catch (error) {
          await applyStored().catch(cause => core.log.error({ err: cause }, 'the port for customers was not restored'))
          throw error
        }
        core.events.resource('settings', 'customer-port', 'updated')
        return settings
      }),

    /** Called once the service accepts requests. Nothing runs until the settings have been saved. */
    async start(listenOn: NonNullable<typeof listen>): Promise<void> {
      listen = listenOn
      const worker = workers.add('customer-port', {
        title: 'Opening the port for customers',
        run: () => inTurn(applyStored),
      })
      await record.follow(found => (found !== undefined || listener !== undefined) && worker.wake(), {
        signal: workers.signal,
        log: core.log,
      })
    },

    async close(): Promise<void> {
      listen = undefined
      await workers.close()
      await inTurn(async () => closeListener())
    },
  }
}
