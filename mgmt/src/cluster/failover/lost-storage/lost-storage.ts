import { openRecords, type Revised } from '../../../core/kinds/record-store.ts'
import { memberStore } from '../../membership/member.store.ts'
import type { LostStorageContext, LostStorageParts } from './lost-storage.context.ts'
import { lossRecord, offerRecord, type StorageLoss } from './lost-storage.kind.ts'
import { isWorking } from './lost-storage.rules.ts'
import { createRelease } from './release.ts'
import { createRescue } from './rescue.ts'

/**
 * Failover for a host that keeps its lease, but loses a shared pool. Hosts only talk through the store, because the
 * fault may also separate them from each other.
 */
export interface LostStorage {
  start(): Promise<void>
  /** To be called regularly while high availability is enabled. */
  check(): void
  /** What happens to the VMs of a host, while they have lost their storage. */
  statusOf(hostId: string): string | undefined
  /** Whether a VM of this host must stay off, because another host may be taking it over. */
  isEvicted(vmId: string): Promise<boolean>
}

export function createLostStorage(parts: LostStorageParts): LostStorage {
  const { core, storage, times } = parts
  const { workers, log, hostId } = core
  const records = { losses: openRecords(core.store, lossRecord), offers: openRecords(core.store, offerRecord) }
  const losses = new Map<string, Revised<StorageLoss>>()
  const offers = new Map<string, readonly string[]>()
  const context: LostStorageContext = {
    ...parts,
    losses,
    offersFor: vmId =>
      [...offers.keys()]
        .filter(id => offers.get(id)?.includes(vmId) && isWorking(parts.watch(), id, parts.guard.now(), times))
        .sort(),
    async poolsOf(vmId) {
      const [disks = [], pools] = [await storage.disksOf(vmId), storage.sharedPools()]
      return disks.map(({ poolId }) => pools.find(({ id }) => id === poolId))
    },
  }
  const release = createRelease(context)
  const rescue = createRescue(context)
  const hasRecords = () => losses.size > 0 || offers.size > 0
  const hasOfflinePool = () =>
    parts.response() !== 'disabled' && storage.sharedPools().some(({ status }) => status === 'offline')

  const forgetRemovedHosts = async () => {
    for (const id of new Set([...losses.keys(), ...offers.keys()])) {
      if (parts.members().some(member => member.id === id) || (await memberStore(core.store).get(id))) continue
      await records.losses.delete(id)
      await records.offers.delete(id)
    }
  }

  const timing = { retryMs: times.renewMs / 2, maxRetryMs: times.reviewMs, mayHang: true }
  let isReleasing = false
  const releasing = workers.add('ha-lost-storage', {
    ...timing,
    title: 'Releasing VMs that have lost their storage',
    on: ['pools'],
    when: () => isReleasing || losses.has(hostId) || hasOfflinePool(),
    async run({ again }) {
      isReleasing = true
      // One more round follows the return of a pool, and forgets what was counted during its outage.
      const wasOffline = hasOfflinePool()
      isReleasing = (await release()) || wasOffline
      if (isReleasing) again(times.renewMs / 2)
    },
  })
  const offering = workers.add('ha-offers', {
    ...timing,
    title: 'Offering to run VMs that have lost their storage',
    on: ['pools'],
    when: hasRecords,
    run: rescue.offer,
  })
  const rescuing = workers.add('ha-rescue', {
    ...timing,
    title: 'Taking over VMs that have lost their storage',
    maxRetryMs: times.lostPool.retryMs,
    on: ['pools'],
    when: hasRecords,
    async run({ again }) {
      again(times.reviewMs)
      await rescue.findHosts()
      await offering.run()
      await rescue.takeOverReleased()
      await forgetRemovedHosts()
    },
  })

  return {
    statusOf: id => losses.get(id)?.value.status,
    isEvicted: async vmId => (await records.losses.get(hostId))?.value.evictedIds.includes(vmId) === true,
    check() {
      if (!isReleasing && hasOfflinePool()) releasing.wake()
    },

    async start() {
      const noteOffer = (id: string, offer: Revised<{ vmIds: string[] }> | undefined) => {
        if (offer === undefined) offers.delete(id)
        else offers.set(id, offer.value.vmIds)
        if (id === hostId || losses.size === 0) rescuing.wake()
      }
      const noteLoss = (id: string, loss: Revised<StorageLoss> | undefined) => {
        if (loss === undefined) losses.delete(id)
        else losses.set(id, loss)
        if (id !== hostId) return rescuing.wake()
        parts.fencing.keepOff(loss?.value.evictedIds ?? [])
        releasing.wake()
      }
      await records.offers.follow(noteOffer, { signal: workers.signal, log })
      await records.losses.follow(noteLoss, { signal: workers.signal, log })
    },
  }
}
