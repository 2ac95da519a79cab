import { isDeepStrictEqual } from 'node:util'
import type { Core } from '../../core/api/ports.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { inSlices } from '../../core/lib/in-slices.ts'
import { heldSizeRecord } from '../../core/quotas/quota.kind.ts'
import { largerOf, type Size } from '../../model/resource-pools/held-size.rules.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import type { StoredVm } from '../vm.store.ts'
import { withinMemoryLimit } from './memory-limit.ts'

/** Records what running VMs hold beyond their settings, for the quotas and memory limits of all hosts (adr/0120). */

const RETRY_LOCKED_MS = 2_000

/** For a locked VM, before its settings are reduced below the `size` that it has. */
export async function keepCounting(core: Core, vmId: string, size: Size | undefined): Promise<void> {
  if (size !== undefined) await openRecords(core.store, heldSizeRecord).put(vmId, size)
}

/** For a locked VM, before it gets a `size` above its settings. Throws when a quota or a memory limit has no room. */
export async function claimSize(core: Core, vm: StoredVm, size: Size | undefined): Promise<void> {
  if (size === undefined) return
  const records = openRecords(core.store, heldSizeRecord)
  await transact(core.store, [
    async () => {
      const before = largerOf(vm.config, (await records.get(vm.id))?.value)
      const after = largerOf(before, size)
      const amounts = { cpus: after.cpus - before.cpus, memoryMiB: after.memoryMiB - before.memoryMiB }
      return { ...(await records.putting(vm.id, after)()), allocations: [{ projectId: projectIdOf(vm), amounts }] }
    },
    () => withinMemoryLimit(core.store, { ...vm, config: { ...vm.config, ...largerOf(vm.config, size) } }, vm),
  ])
}

interface OwnVms {
  records(): StoredVm[]
  view(record: StoredVm): Vm
}

/** Keeps the records of this host's VMs in line with their guests, which stop, restart and release memory unasked. */
export function followHeldSizes(core: Core, vms: OwnVms) {
  const workers = core.workers.group()
  const records = openRecords(core.store, heldSizeRecord)

  /** Resolves with whether a VM with a record was skipped. A revision keeps it from undoing what an edit has just written. */
  const reconcile = async (): Promise<boolean> => {
    const stored = new Map((await records.list()).map(record => [record.id, record]))
    let isIncomplete = false
    for await (const vm of inSlices(vms.records(), 500)) {
      const { power, heldSize } = vms.view(vm).state
      const { value, revision = 0 } = stored.get(vm.id) ?? {}
      stored.delete(vm.id)
      if (isDeepStrictEqual(heldSize, value)) continue
      if (power === 'unknown' || core.tasks.isLocked(vm.id)) isIncomplete = true
      else if (heldSize === undefined) await records.delete(vm.id, revision)
      else await records.put(vm.id, heldSize, revision)
    }
    for (const id of stored.keys()) if (!(await readKind(core.store, vmKind).has(id))) await records.delete(id)
    return isIncomplete
  }

  return {
    async start() {
      workers.add('held-sizes', {
        title: 'Counting the CPUs and the memory of running VMs',
        on: ['vms'],
        atOnce: true,
        pauseMs: 500,
        run: async ({ again }) => (await reconcile()) && again(RETRY_LOCKED_MS),
      })
    },
    close: () => workers.close(),
  }
}
