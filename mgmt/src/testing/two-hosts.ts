import { join } from 'node:path'
import { expect } from 'vitest'
import { keyOf } from '../core/kinds/keys.ts'
import { openSqliteStore } from '../core/store/sqlite.ts'
import type { Store } from '../core/store/store.ts'
import { memberRecord } from '../model/members/member.kind.ts'
import { createSimPool } from '../storage/driver/pool.driver.sim.ts'
import type { PoolDriver } from '../storage/storage.driver.ts'
import type { StoragePort } from '../storage/storage.port.ts'
import { storageRecords } from '../storage/storage.store.ts'
import { testCore } from './core.ts'
import { type deathAt, READS_OF_VMS } from './death.ts'
import { storedMember } from './stored-values.ts'
import { testStreams } from './streams.ts'
import { type TestVmsOptions, testVms } from './vms.ts'

/** All methods except those that create, copy and delete. */
const READS_OF_POOLS =
  /^(?!(createVolume|createLayer|serveVolume|copyToVolume|deleteVolume|packDisk|appendUpload|deleteUpload)$)/

interface TwoHostsOptions {
  isItsPool?: boolean
  ownHostStore?: boolean
  wrapStoreOfA?: (store: Store) => Store
  /** Further options of each host. */
  a?: TestVmsOptions
  b?: TestVmsOptions
}

/**
 * Two hosts with the same records and the same shared pool. One of them is killed at the moment of `death`. VMs move to
 * the second, with `isItsPool` into its own pool. With `ownHostStore`, they do not share their settings.
 */
export async function twoHosts(
  dying: 'old' | 'new',
  death: ReturnType<typeof deathAt>,
  { isItsPool = false, ownHostStore = false, ...more }: TwoHostsOptions = {},
) {
  const { wrapStoreOfA = store => store, a: ofA, b: ofB } = more
  const first = testCore()
  const { store } = first
  const core = ownHostStore ? { ...first, hostStore: openSqliteStore(':memory:') } : first
  const config = { type: 'directory', shared: true } as const
  const { pools } = storageRecords(core)
  const { id: poolId } = await pools.create({ name: 'nas', config, phase: 'ready', hostId: core.hostId })
  let root = ''
  const options = (isDying: boolean): TestVmsOptions => {
    const own: { pool?: PoolDriver; killable?: PoolDriver | undefined } = {}
    return {
      makePool(directory) {
        root ||= join(directory, 'nas')
        own.pool = createSimPool({ root: directory })
        if (isDying) own.killable = death.killable(own.pool, READS_OF_POOLS)
        return own.pool
      },
      openPool({ config: { shared } }) {
        if (shared) return createSimPool({ root })
        // The next service is a new one.
        const { killable, pool } = own
        own.killable = undefined
        return killable ?? pool ?? expect.fail('no pool')
      },
    }
  }
  const streams = testStreams()
  const killable = (core: ReturnType<typeof testCore>): TestVmsOptions => ({
    streams: death.killable(streams.of(core.hostId), /^serveStreams$/),
    laterStreams: streams.of(core.hostId),
    core: { ...core, store: wrapStoreOfA(death.killable(store, /^(?!commit$)/)) },
    laterStore: store,
    wrapDriver: driver => death.killable(driver, READS_OF_VMS),
    wrapStorage: (storage): StoragePort => ({
      ...storage,
      layers: death.killable(storage.layers, /^(list|sizeOf|space|nextFile|statePath|stateBytes|hasState|listStates)$/),
    }),
  })
  const other = testCore(store)
  await store.commit([{ op: 'put', key: keyOf(memberRecord, other.hostId), value: storedMember([]) }])
  const a = await testVms({
    ...options(dying === 'old'),
    ...(dying === 'old' ? killable(core) : { core, streams: streams.of(core.hostId) }),
    otherHost: async ({ config: { disks }, snapshots = [] }, to) => ({
      id: other.hostId,
      name: 'bravo',
      because: 'It is the only one.',
      isItsPool: isItsPool && to.poolId !== poolId,
      copied: isItsPool
        ? [...new Set([...disks.map(disk => disk.volumeId), ...snapshots.flatMap(each => each.volumeIds)])]
        : [],
    }),
    ...ofA,
  })
  const b = await testVms({
    ...options(dying === 'new'),
    ...(dying === 'new' ? killable(other) : { core: other, streams: streams.of(other.hostId) }),
    ...ofB,
  })
  void death.died.then(() => streams.cut(dying === 'old' ? core.hostId : other.hostId))
  return { a, b, store, poolId }
}
export type TwoHosts = Awaited<ReturnType<typeof twoHosts>>
