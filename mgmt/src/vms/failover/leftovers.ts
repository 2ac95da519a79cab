import { leftoverRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { incomingStore, ownerOf } from '../migration/migration.store.ts'
import { isOff } from '../power/vm.power.ts'
import type { FailoverContext } from './failover.context.ts'

/** What a host still has of the VMs that it lost while it was down or isolated. */
export function createLeftovers(context: FailoverContext) {
  const { core, driver, observer } = context
  const incoming = incomingStore(core)
  const records = openRecords(core.store, leftoverRecord)
  const inTurn = inTurns()

  /** Stops and undefines a VM, unless it belongs to this host. */
  const discard = (vmId: string): Promise<void> =>
    inTurn(async () => {
      const existing = await driver.get(vmId)
      // It may be on its way back already.
      if (existing === undefined || (await incoming.sourceOf(vmId)) !== undefined) return
      const owner = await ownerOf(core.store, 'vms', vmId)
      if (owner !== undefined && core.owns(owner)) return
      if (!isOff(existing)) {
        core.log.warn({ vm: existing.name }, 'stopping a VM that another host has taken over')
        await driver.act(vmId, 'stop')
      }
      await driver.undefine(vmId)
      await context.schedules.forget(vmId)
      context.tools.invalidateDefinition(vmId)
      await observer.refresh(vmId)
    })

  return {
    discard,
    /** The step that makes a host discard a VM when it returns. */
    noting: (vmId: string, hostId: string) => records.putting(`${vmId}-${hostId}`, { vmId, hostId }),
    async discardNoted(): Promise<void> {
      for (const { id, value, revision } of await records.listReadable()) {
        if (!core.owns(value)) continue
        await discard(value.vmId)
        for (const snapshotId of value.snapshotIds ?? []) await context.tools.storage.layers.removeState(snapshotId)
        await records.delete(id, revision)
      }
    },
  }
}
export type Leftovers = ReturnType<typeof createLeftovers>
