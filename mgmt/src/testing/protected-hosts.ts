import { expect } from 'vitest'
import { powerRecord } from '../cluster/failover/vm-failover.kind.ts'
import { ApiError } from '../core/api/errors.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import type { Condition, Store } from '../core/store/store.ts'
import type { VmDriver } from '../vms/vm.driver.ts'
import { deathAt } from './death.ts'
import { recordKey } from './keys.ts'
import { twoHosts } from './two-hosts.ts'
import type { TestVmsOptions } from './vms.ts'

const LEASE = recordKey('settings', 'test-lease')
const TIMES = { lockedMs: 60_000, failingMs: 0, retryMs: 5, pollMs: 5, roundMs: 10 }

/** For `expect.poll`. */
export const SOON = { timeout: 20_000, interval: 10 }

/** Two hosts with high availability, of which the first can fail. Fencing is left to the test. */
export async function protectedHosts(
  wrap: { a?: (driver: VmDriver) => VmDriver; b?: (driver: VmDriver) => VmDriver } = {},
) {
  const cluster = {
    generation: 0 as number | undefined,
    /** Why VMs are not protected, by id. */
    reasons: new Map<string, string>(),
    /** Whether the other host reaches the first, and whether the first can commit. */
    isReached: true,
    hasQuorum: true,
    localImages: new Set<string>(),
  }
  const statuses = () =>
    [a, b].map(({ core }, index) => ({
      id: core.hostId,
      name: index === 0 ? 'alpha' : 'bravo',
      state: { status: index === 0 && !cluster.isReached ? ('offline' as const) : ('online' as const), version: '1' },
    }))
  const protectionOf = (id: string) => ({
    protected: !cluster.reasons.has(id),
    reason: cluster.reasons.get(id) ?? null,
  })
  const common: TestVmsOptions = {
    failoverTimes: TIMES,
    protection: {
      activeGeneration: () => cluster.generation,
      protectionOf,
      statusOf: protectionOf,
      isPaused: () => false,
      whyNotHere: async () => undefined,
    },
    placement: {
      async otherHost({ hostId }) {
        const { id, name } = statuses().find(host => host.id !== hostId) ?? expect.fail('there is no other host')
        return { id, name, because: 'It is the only one.', copied: [], isItsPool: false }
      },
      hostStatuses: async () => statuses(),
      whoReaches: async () => (cluster.isReached ? 'alpha' : undefined),
      localImageName: async id => (cluster.localImages.has(id) ? 'setup' : undefined),
    },
  }
  const withQuorum = (store: Store): Store => ({
    ...store,
    commit: (...all) =>
      cluster.hasQuorum ? store.commit(...all) : Promise.reject(new ApiError('unavailable', 'There is no quorum.')),
  })
  const { a, b, store, poolId } = await twoHosts('old', deathAt(), {
    ownHostStore: true,
    wrapStoreOfA: withQuorum,
    a: { ...common, ...(wrap.a && { wrapDriver: wrap.a }) },
    b: { ...common, ...(wrap.b && { wrapDriver: wrap.b }) },
  })
  await store.commit([{ op: 'put', key: LEASE, value: {} }])
  const fence: Condition = { key: LEASE, revision: (await store.get(LEASE))?.revision ?? 0 }
  const powerOf = async (id: string) => (await openRecords(store, powerRecord).get(id))?.value.isOn

  return {
    a,
    b,
    store,
    cluster,
    powerOf,
    /** Creates a VM on the first host, and waits until its power state is recorded. */
    async make(name: string, settings: Record<string, unknown> = {}) {
      const wanted = { name, start: true, disks: [{ sizeGiB: 1, poolId }], ...settings }
      const id = await a.make(wanted)
      await expect.poll(() => powerOf(id), SOON).toBe(wanted.start)
      return id
    },
    isolate() {
      Object.assign(cluster, { isReached: false, hasQuorum: false })
    },
    takeOver: (id: string) => b.service.failover.takeOver(id, { id: a.core.hostId, name: 'alpha' }, fence),
    async [Symbol.asyncDispose]() {
      await b[Symbol.asyncDispose]()
      await a[Symbol.asyncDispose]()
    },
  }
}
