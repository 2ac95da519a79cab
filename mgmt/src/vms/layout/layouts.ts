import { isDeepStrictEqual } from 'node:util'
import type { Core } from '../../core/api/ports.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { kindPrefix, recordKey } from '../../core/store/keys.ts'
import type { VmObserver } from '../vm.observer.ts'
import type { VmRecords } from '../vm.store.ts'
import { Layout } from './layout.schema.ts'

const PREFIX = `${kindPrefix('settings')}layout-of-vm-`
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
      const key = PREFIX + vmId
      if (isDeepStrictEqual((await store.get(key))?.value, layout)) return
      await store.commit([{ op: 'put', key, value: Layout.parse(layout) }])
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
      const entry = await store.get(PREFIX + vmId)
      return entry && parseStored(Layout, entry.value)
    },
    save,
    follow,
    forget: vmId =>
      inTurn(vmId, async () => {
        const key = PREFIX + vmId
        if ((await store.get(key)) !== undefined) await store.commit([{ op: 'delete', key }])
      }),
    async removeOrphans() {
      for (const { key } of (await store.list(PREFIX)).entries) {
        const record = recordKey('vms', key.slice(PREFIX.length))
        if ((await store.get(record)) === undefined)
          await store.commit([{ op: 'delete', key }], [{ key: record, revision: 0 }])
      }
    },
  }
}
