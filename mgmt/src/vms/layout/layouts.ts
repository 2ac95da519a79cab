import { isDeepStrictEqual } from 'node:util'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { vmKind } from '../vm.kind.ts'
import type { VmObserver } from '../vm.observer.ts'
import type { VmRecords } from '../vm.store.ts'
import { Layout } from './layout.schema.ts'

const layoutRecord = defineRecord({ key: 'settings/layout-of-vm-', schema: Layout, scope: { follows: 'vms' } })
const RETRY_MS = 5_000

/**
 * The layouts of VMs, for the host that has to define one from its record: after a failover or a cold migration, or
 * when the definition was lost. They are not part of the record, because its ETag would then change unexpectedly for
 * clients.
 */
export interface Layouts {
  of(vmId: string): Promise<Layout | undefined>
  /** Stores the layout of the VM's definition on this host, if it differs. */
  save(vmId: string): Promise<void>
  /** The same in the background, until it has succeeded. */
  follow(vmId: string): void
  forget(vmId: string): Promise<void>
  /** Deletes the layouts of VMs that an earlier version has deleted. */
  removeOrphans(): Promise<void>
}

export function createLayouts(
  core: Pick<Core, 'store' | 'log' | 'owns'>,
  records: Pick<VmRecords, 'find'>,
  observer: Pick<VmObserver, 'get'>,
  closing: AbortSignal,
): Layouts {
  const { store, log } = core
  const layouts = openRecords(store, layoutRecord)
  const vms = readKind(store, vmKind)
  const queues = new Map<string, Promise<void>>()
  const retried = new Set<string>()

  /** An older layout must not overwrite a newer one. */
  const inTurn = (vmId: string, run: () => Promise<void>): Promise<void> => {
    const next = (queues.get(vmId) ?? Promise.resolve()).then(run, run)
    queues.set(vmId, next)
    const done = () => void (queues.get(vmId) === next && queues.delete(vmId))
    next.then(done, done)
    return next
  }

  const save = (vmId: string) =>
    inTurn(vmId, async () => {
      const [record, layout] = [records.find(vmId), observer.get(vmId)?.layout]
      if (record === undefined || layout === undefined || record.phase === 'deleting' || !core.owns(record)) return
      const [stored] = await layouts.listReadable(vmId)
      if (!isDeepStrictEqual(stored?.value, layout)) await layouts.put(vmId, layout)
    })

  const follow = (vmId: string) => {
    if (closing.aborted) return
    save(vmId).catch(error => {
      if (retried.has(vmId)) return
      // Usually the cluster has no quorum, which has an alert of its own.
      log.debug({ err: error, vm: vmId }, 'the layout of a VM is not stored yet')
      retried.add(vmId)
      setTimeout(() => retried.delete(vmId) && follow(vmId), RETRY_MS).unref()
    })
  }

  return {
    async of(vmId) {
      return (await layouts.get(vmId))?.value
    },
    save,
    follow,
    forget: vmId =>
      inTurn(vmId, async () => {
        if (await layouts.has(vmId)) await layouts.delete(vmId)
      }),
    async removeOrphans() {
      for (const id of await layouts.ids())
        if (!(await vms.has(id))) await transact(store, [layouts.deleting(id), vms.unchanged(id, 0)])
    },
  }
}
