import type { Store } from '../../core/store/store.ts'
import type { OwnVm } from '../../vms/failover/failover.port.ts'
import { onOneHost, type Reference } from '../placement/placement.ts'

/** Expires because something other than the VM may have changed: a pool, an image, a snapshot. */
const KEEP_MS = 60_000

const REMEDIES: Record<Reference[0], string> = {
  pools: 'Use a shared pool.',
  volumes: 'Move it to a shared pool.',
  images: 'Eject it, or use an image in a shared pool.',
  networks: 'Use a bridged or overlay network.',
}

const sentence = (text: string) => `${text.charAt(0).toUpperCase()}${text.slice(1)}${text.endsWith('.') ? '' : '.'}`

/** Why VMs of this host cannot fail over to other hosts. */
export function createProtections(store: Store, { now, changed }: { now(): number; changed(vmId: string): void }) {
  const known = new Map<string, { revision: number; at: number; reason: string | null }>()

  const reasonOf = async (own: OwnVm): Promise<string | null> => {
    if (own.staysOff) return 'High availability is disabled in its settings.'
    const { vm, bound } = own.describe()
    if (bound !== undefined) return sentence(bound)
    const { snapshots = [], config } = vm
    const nics = [config, ...snapshots.map(each => each.config)].flatMap(each => each.nics)
    const volumeIds = [...config.disks.map(disk => disk.volumeId), ...snapshots.flatMap(each => each.volumeIds)]
    const references: Reference[] = [
      ...volumeIds.map((id): Reference => ['volumes', 'volume', id]),
      ['images', 'image', config.cdromImageId],
      ['images', 'image', config.driversImageId],
      ...nics.map(({ networkId }): Reference => ['networks', 'network', networkId]),
    ]
    for (const reference of references) {
      const [found] = await onOneHost(store, [reference])
      if (found) return sentence(`${found.what} is only available on its current host. ${REMEDIES[reference[0]]}`)
    }
    return null
  }

  return {
    /** Null when others can start it; undefined when that is not known yet. */
    of: (vmId: string): string | null | undefined => known.get(vmId)?.reason,
    async update(vms: readonly OwnVm[]): Promise<void> {
      const ids = new Set(vms.map(({ id }) => id))
      for (const id of known.keys()) if (!ids.has(id)) known.delete(id)
      for (const vm of vms) {
        const before = known.get(vm.id)
        if (before?.revision === vm.revision && now() - before.at < KEEP_MS) continue
        const reason = await reasonOf(vm)
        known.set(vm.id, { revision: vm.revision, at: now(), reason })
        if (before?.reason !== reason) changed(vm.id)
      }
    },
    forget(): void {
      const ids = [...known.keys()]
      known.clear()
      ids.forEach(changed)
    },
  }
}
export type Protections = ReturnType<typeof createProtections>
