import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { NetworkPort } from '../../network/network.port.ts'
import type { VmContext } from '../vm.context.ts'
import { hasOpenPort } from './open-ports.rules.ts'

/** A VM is usually locked only briefly, by the task that started or migrated it. */
const BUSY_MS = 500
const RETRY_MS = 30_000

/**
 * Restricts the adapters of running VMs to the VLANs of their networks, without a restart. VMs that are off get that
 * with their next start. Returns the function to call whenever a VM has changed.
 */
export function openPortCloser(context: VmContext, networks: NetworkPort, signal: AbortSignal) {
  const { core, records, observer, driver, tools } = context
  const closing = new Set<string>()

  const isOpen = async (id: string) => {
    const [record, live] = [records.find(id), observer.get(id)?.live]
    if (record === undefined || !live?.nics.some(({ vlan }) => vlan === null)) return false
    const wanted = record.config.nics.map(async nic => ({ ...nic, ...(await networks.attachment(nic.networkId)) }))
    return hasOpenPort(live.nics, await Promise.all(wanted))
  }

  const close = async (id: string) => {
    const spec = await tools.specOf(context.require(id))
    await driver.define(spec)
    const refused = await driver.adjust(spec)
    await observer.refresh(id)
    if (await isOpen(id)) throw new Error('the hypervisor has not changed the adapter', { cause: refused[0] })
  }

  const closeWhenFree = async (id: string) => {
    while (!signal.aborted && (await isOpen(id))) {
      let pause = BUSY_MS
      try {
        if (!context.moving.has(id)) return await context.exclusively(id, () => close(id))
      } catch (error) {
        // This host must not change a VM that is still migrating to it.
        const isBusy = error instanceof ApiError && (error.code === 'locked' || !core.owns(context.require(id)))
        if (!isBusy) {
          core.log.warn({ err: error, vm: id }, 'a network adapter still carries all VLANs; trying again')
          pause = RETRY_MS
        }
      }
      await delay(pause, undefined, { signal, ref: false }).catch(() => {})
    }
  }

  return (id: string): void => {
    if (closing.has(id)) return
    closing.add(id)
    closeWhenFree(id)
      .catch(error => core.log.debug({ err: error, vm: id }, 'the networks of a VM cannot be read'))
      .finally(() => closing.delete(id))
  }
}
