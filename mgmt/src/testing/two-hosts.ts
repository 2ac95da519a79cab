import { join } from 'node:path'
import { expect } from 'vitest'
import { ApiError } from '../core/api/errors.ts'
import { keyOf } from '../core/kinds/keys.ts'
import { openSqliteStore } from '../core/store/sqlite.ts'
import type { Store } from '../core/store/store.ts'
import { memberRecord } from '../model/members/member.kind.ts'
import { createSimPool } from '../storage/driver/pool.driver.sim.ts'
import { LayerHeader, TRANSFER_PREFIX } from '../storage/migration/transfer.rules.ts'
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
  /^(?!(createVolume|createLayer|serveVolume|copyToVolume|deleteVolume|packDisk|packLayer|unpackLayer|appendUpload|deleteUpload)$)/

interface TwoHostsOptions {
  isItsPool?: boolean
  ownHostStore?: boolean
  /** The second host only takes packed files, as release 0b6b8113 does. */
  isTargetOld?: boolean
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
  { isItsPool = false, ownHostStore = false, isTargetOld = false, ...more }: TwoHostsOptions = {},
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
    peers: {
      async send(_hostId, path, body, length) {
        const { pathname, searchParams } = new URL(path, 'http://peer')
        const [, , , , toPoolId = '', , volumeId = '', layers] = pathname.split('/')
        const { receive, receiveLayer } = b.storage.transfers
        const received: Promise<unknown> = layers
          ? receiveLayer(toPoolId, volumeId, length, body, LayerHeader.parse(Object.fromEntries(searchParams)))
          : receive(toPoolId, volumeId, length, body, Number(searchParams.get('fillBytes')))
        if (dying === 'old') return await received
        const broken = death.died.then(() => Promise.reject(new ApiError('unavailable', 'The host does not respond.')))
        return await Promise.race([received, broken])
      },
    },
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
    peers: { send: () => expect.fail('nothing is sent back') },
    ...ofB,
  })
  if (isTargetOld) streams.of(other.hostId).serveStreams(stream => stream.destroy(), TRANSFER_PREFIX)
  void death.died.then(() => streams.cut(dying === 'old' ? core.hostId : other.hostId))
  return { a, b, store, poolId }
}
export type TwoHosts = Awaited<ReturnType<typeof twoHosts>>
