import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { NetworkPort } from '../../network/network.port.ts'
import { candidateOf } from '../../network/security/membership.rules.ts'
import type { VmContext } from '../vm.context.ts'
import { hasWrongFilter } from './filters.rules.ts'
import { hasOpenPort } from './open-ports.rules.ts'

/** A VM is usually locked only briefly, by the task that started or migrated it. */
const BUSY_MS = 500
const RETRY_MS = 30_000

/**
 * Restricts the adapters of running VMs to the VLANs of their networks, and moves adapters into and out of the filter of
 * security groups, without a restart. Returns the function to call whenever a VM or the members of groups have changed.
 */
export function openPortCloser(context: VmContext, networks: NetworkPort, signal: AbortSignal) {
  const { core, records, observer, driver, tools } = context
  const closing = new Set<string>()

  const isMisplaced = (id: string) => {
    const [record, observed] = [records.find(id), observer.get(id)]
    if (record?.phase !== 'ready' || observed === undefined) return false
    // Not the adapters of other tools, and not those that were removed.
    const nics = [...observed.hardware.nics, ...(observed.live?.nics ?? [])].filter(({ mac }) =>
      record.config.nics.some(nic => nic.mac === mac),
    )
    return hasWrongFilter(nics, networks.isFiltered(candidateOf(record)))
  }

  const isOpen = async (id: string) => {
    if (isMisplaced(id)) return true
    const [record, live] = [records.find(id), observer.get(id)?.live]
    if (record === undefined || !live?.nics.some(({ vlan }) => vlan === null)) return false
    const wanted = record.config.nics.map(async nic => ({ ...nic, ...(await networks.attachment(nic.networkId)) }))
    return hasOpenPort(live.nics, await Promise.all(wanted))
  }

  const close = async (id: string): Promise<void> => {
    const isMember = () => networks.isFiltered(candidateOf(context.require(id)))
    const wasMember = isMember()
    const spec = await tools.specOf(context.require(id))
    await driver.define(spec)
    const refused = observer.get(id)?.live ? await driver.adjust(spec) : []
    await observer.refresh(id)
    if (!(await isOpen(id))) return
    // Not a failure, and the pause after one would leave a new member unfiltered.
    if (isMember() !== wasMember) return await close(id)
    throw new Error('the hypervisor has not changed the adapter', { cause: refused[0] })
  }

  const closeWhenFree = async (id: string) => {
    while (!signal.aborted && (await isOpen(id))) {
      let pause = BUSY_MS
      try {
        return await context.reconcile(id, 'its network adapters are being updated', signal, () => close(id))
      } catch (error) {
        // This host must not change a VM that is still migrating to it.
        const isBusy = error instanceof ApiError && (error.code === 'locked' || !core.owns(context.require(id)))
        if (!isBusy) {
          core.log.warn({ err: error, vm: id }, 'a network adapter is not restricted as it should be; trying again')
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
