import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { refusedOnWitness } from '../../core/api/roles.ts'
import { followKind } from '../../core/kinds/kind-reader.ts'
import { withDeadline } from '../../core/lib/deadline.ts'
import { succeeds } from '../../core/lib/succeeds.ts'
import { withFreeName } from '../../core/store/own.ts'
import { bytesIn } from '../bin/bin.rules.ts'
import { ConnectingError } from '../driver/pool.availability.ts'
import { saysLocked } from '../encryption/encryption.rules.ts'
import { keysOf } from '../encryption/pool-keys.ts'
import { isEncrypted } from '../encryption/source.rules.ts'
import { saysOutdated } from '../mirrors/mirror.rules.ts'
import { refOf } from '../storage.context.ts'
import { hasFiles, type PoolDriver, type VolumeDriver } from '../storage.driver.ts'
import { poolKind } from '../storage.kind.ts'
import type { PoolAccessPort, PoolPort } from '../storage.port.ts'
import { poolProblem, refuseThick } from '../storage.rules.ts'
import type { Pool } from '../storage.schema.ts'
import type { StorageRecords, StoredPool } from '../storage.store.ts'
import type { PoolType } from '../types/pool.types.ts'
import { PoolSource } from '../types/source.schema.ts'
import { createOpenPools, type Opened, type PoolDrivers } from './pool.opened.ts'
import { disksOf, poolConfig } from './pool.view.ts'

export interface PoolService extends PoolAccessPort {
  /** Creates the record of the host's own pool if necessary, and opens all pools. */
  start(): Promise<void>
  /** Id of this host's own pool, the default for requests. */
  localId(): string
  /** Throws `not_found` for an unknown pool. */
  driverOf(poolId: string): VolumeDriver
  /** For images and uploads. Throws `not_found`, and `invalid_request` for a pool that only supports volumes. */
  filesOf(poolId: string): PoolDriver
  /** Throws `unavailable` while the pool is offline; to be called before every change. */
  usable(poolId: string): Promise<void>
  /** False also for a pool that this host does not have. */
  isOnline(poolId: string): Promise<boolean>
  /** Like `usable`, before something new is created there. Throws `illegal_state` while the pool is in maintenance mode. */
  takesNew(poolId: string): Promise<void>
  /** Throws when the host's own pool is offline. */
  check(): Promise<void>
  /** Ids of this host's pools. */
  ids(): string[]
  /** Updates which pools exist, and which are online. With an id, it checks that one only: another one may hang. */
  refresh(poolId?: string): Promise<void>
  /** Disconnects a pool from this host. */
  close(poolId: string): Promise<void>
  /** Throws `invalid_request` for a pool that cannot allocate all space of a volume in advance. */
  refuseThinOnly(poolId: string): void
  list(): Promise<Pool[]>
  get(id: string): Promise<Pool>
  /** Throws `not_found`. */
  revisionOf(id: string): Promise<number>
  onDisks: PoolPort['poolsOnDisks']
}

/** The state of a pool as measured now or last. */
type Seen = Omit<Pool['state'], 'content' | 'hosts' | 'default' | 'phase' | 'taskId' | 'provisionedBytes'>

const CANNOT_GROW =
  'It cannot be expanded to the size of its disks. The host tries again every minute; check its log for the reason.'

/** The host waits this long for its other pools when it starts: VMs on them start after that. */
const FIRST_CHECK_MS = 20_000
/** Detecting an unreachable pool takes this interval plus the response timeout: less than ten seconds in total. */
const CHECK_MS = 4_000
/** A pool that is still not connected this long after it was created counts as offline. */
const NEW_MS = 120_000

/**
 * `recover` synchronises the records with the files of a pool, once, before the pool is changed. `isOpen` tells whether
 * a VM of this host has a volume open. `makeRoom` purges the recycle bin.
 */
export function createPoolService(
  core: Core,
  records: StorageRecords,
  drivers: PoolDrivers,
  recover: (pool: StoredPool) => Promise<void>,
  isOpen: (volumeId: string) => boolean,
  makeRoom: (poolId: string, bytes: number) => Promise<boolean>,
): PoolService {
  const opened = createOpenPools(core, drivers, poolId => ({
    bytes: () => bytesIn(records.bin.all(), poolId),
    makeRoom: bytes => makeRoom(poolId, bytes),
  }))
  let local: string | undefined

  const localId = () => {
    if (local === undefined) throw new ApiError('unavailable', 'The service is still starting. Try again.')
    return local
  }
  const need = (poolId: string): Opened => {
    // Throws while the service is starting.
    localId()
    return opened.need(poolId)
  }

  const offline = { status: 'offline', capacityBytes: 0, usedBytes: 0, availableBytes: 0 } as const
  const seen = async ({ id, phase, updatedAt }: StoredPool): Promise<Seen> => {
    if (phase !== 'ready') return { ...offline, problem: null, alert: 'none' }
    try {
      const space = await need(id).driver.space()
      const { capacityBytes, availableBytes, binBytes, growthFailed, headerProblem, mirrors } = space
      const usedBytes = capacityBytes - availableBytes
      const problems = {
        ...poolProblem(space),
        ...(binBytes && { recycleBinBytes: binBytes }),
        ...(growthFailed && { growthProblem: CANNOT_GROW }),
        ...(headerProblem && { headerProblem }),
      }
      return { status: 'online', capacityBytes, availableBytes, usedBytes, ...problems, ...(mirrors && { mirrors }) }
    } catch (error) {
      if (error instanceof ConnectingError && Date.now() - Date.parse(updatedAt) < NEW_MS)
        return { ...offline, connecting: true, problem: error.message, alert: 'none' }
      if (!(error instanceof ApiError)) core.log.error({ err: error }, 'pool is not responding')
      const problem = error instanceof ApiError ? error.message : 'The pool is not responding. Check the host log.'
      return { ...offline, problem, alert: 'critical', ...(saysOutdated(problem) && { outdated: true }) }
    }
  }

  /** Disks that the record of a pool does not name. */
  const foundDisks = async ({ id, hostId, config }: StoredPool): Promise<string[]> => {
    const isHere = hostId === core.hostId || config.shared === true
    const source = isHere ? PoolSource.safeParse(config.source).data : undefined
    const type: PoolType<PoolSource> | undefined = source && drivers.poolTypes[source.type]
    if (source === undefined || type?.disks === undefined) return []
    return await type.disks(source, { id }).catch(error => {
      core.log.warn({ err: error }, 'cannot determine the disks of a pool')
      return []
    })
  }

  /** Sizes of the volumes of each pool. */
  const provisioned = async () => {
    const sizes = new Map<string, number>()
    for (const { config } of await records.volumes.list())
      if (config.binId === undefined) sizes.set(config.poolId, (sizes.get(config.poolId) ?? 0) + config.sizeBytes)
    return sizes
  }

  const encryptionOf = async (record: StoredPool, { problem }: Seen): Promise<Partial<Pool['state']>> => {
    if (record.id === local) return { encrypted: (await drivers.isOwnPoolEncrypted?.()) ?? false }
    const keys = keysOf(drivers.poolTypes, record)
    if (keys === undefined) return { encrypted: isEncrypted(PoolSource.safeParse(record.config.source).data) }
    return { encrypted: true, locked: saysLocked(problem), unlocksAutomatically: await keys.unlocksAutomatically() }
  }

  const view = async (record: StoredPool, sizes: ReadonlyMap<string, number>): Promise<Pool> => {
    const { id, name, phase, createdAt, updatedAt } = record
    const now = await seen(record)
    const { status, problem } = now
    const isNew = now.connecting === true || phase === 'creating'
    const state = {
      ...now,
      ...(await encryptionOf(record, now)),
      ...(record.config.shared && {
        hosts: [{ hostId: core.hostId, status, problem, ...(isNew && { connecting: true }) }],
      }),
      provisionedBytes: sizes.get(id) ?? 0,
      phase,
      content: opened.contentOf(id),
      default: id === local,
      taskId: core.tasks.holder(id)?.id ?? null,
    }
    return { id, name, config: poolConfig(record), state, createdAt, updatedAt }
  }
  const isWitness = () => core.roles.isWitness(core.hostId)
  /** Pools of this host, and shared ones, which a witness does not connect to. */
  const isOurs = ({ hostId, config }: StoredPool) => (config.shared ? !isWitness() : hostId === core.hostId)
  const mine = async () => (await records.pools.list()).filter(isOurs)

  /** Whether a VM or a task of this host uses a volume of the pool. */
  const isInUse = async (poolId: string) =>
    (await records.volumes.list()).some(
      ({ id, config, owner }) =>
        config.poolId === poolId && (isOpen(id) || [id, owner?.id ?? id].some(each => core.tasks.holder(each))),
    )

  const find = async (id: string) => {
    const record = await records.pools.require(id)
    if (!isOurs(record)) throw notFound('pool', id)
    return record
  }

  const usable = async (poolId: string) => {
    const found = need(poolId)
    await found.driver.space()
    found.recovery ??= recover(found.pool)
    try {
      await found.recovery
    } catch (error) {
      found.recovery = undefined
      throw error
    }
  }

  const followRecords = async () => {
    opened.follow(await mine())
    opened.followAddresses(isInUse)
  }
  /** The host's own pool cannot go offline, so it needs no checks. */
  const watchOtherPools = async () => {
    const { workers, log } = core
    const otherIds = new Set<string>()
    const status = workers.addKeyed('pool-status', {
      title: 'Checking whether pools are online',
      mayHang: true,
      run: opened.check,
    })
    const { wake } = workers.add('pools', {
      title: 'Connecting to pools',
      maxRetryMs: CHECK_MS,
      when: () => otherIds.size > 0 || opened.ids().length > 1,
      async run({ again }) {
        again(CHECK_MS)
        await followRecords()
        for (const id of opened.ids()) status.wake(id)
      },
    })
    const note = (id: string, pool: Pick<StoredPool, 'config'> | undefined) => {
      if (pool?.config.source === undefined) return void otherIds.delete(id)
      if (otherIds.size === 0) wake()
      otherIds.add(id)
    }
    await followKind(core.store, poolKind, note, { signal: workers.signal, log })
  }

  return {
    async start() {
      const pools = await mine()
      const own =
        pools.find(({ hostId, config }) => hostId === core.hostId && !config.shared && !config.source) ??
        (await withFreeName('local', core.hostId, name =>
          records.pools.create({ name, config: { type: 'directory' }, phase: 'ready', hostId: core.hostId }),
        ))
      opened.follow([...pools.filter(({ id }) => id !== own.id), own])
      local = own.id
      // Until now they were listed as offline, and other hosts keep that list.
      for (const { id } of pools) core.events.resource('pools', id, 'updated')
      await withDeadline(opened.check(), FIRST_CHECK_MS, 'some pools are not available yet').catch(error =>
        core.log.warn({ err: error }, 'starting although some pools are not available'),
      )
      await watchOtherPools()
    },
    localId,
    driverOf: poolId => need(poolId).driver,
    filesOf(poolId) {
      const { pool, driver } = need(poolId)
      if (hasFiles(driver)) return driver
      throw new ApiError('invalid_request', `The pool "${pool.name}" can store only volumes. Choose another one.`)
    },
    usable,
    isOnline: async id => opened.ids().includes(id) && (await succeeds(need(id).driver.space())),
    async takesNew(poolId) {
      if (isWitness()) throw refusedOnWitness()
      const { name, config } = await find(poolId)
      if (config.maintenance)
        throw new ApiError(
          'illegal_state',
          `The pool "${name}" is in maintenance mode. Choose another pool, or exit maintenance mode.`,
        )
      await usable(poolId)
    },
    check: async () => void (await need(localId()).driver.space()),
    ids: opened.ids,
    sharedPools: opened.sharedPools,
    async refresh(poolId) {
      await followRecords()
      await opened.check(poolId)
    },
    close: opened.close,
    refuseThinOnly(poolId) {
      const { pool, driver } = need(poolId)
      if (!hasFiles(driver)) refuseThick(pool.name)
    },
    async list() {
      const pools = await mine()
      // Another host may have added a shared pool since, or this host has joined a cluster.
      opened.follow(pools)
      // The pool of a witness stores nothing, so it does not count as capacity.
      if (isWitness()) return []
      const sizes = await provisioned()
      return await Promise.all(pools.map(pool => view(pool, sizes)))
    },
    get: async id => await view(await find(id), await provisioned()),
    revisionOf: async id => (await find(id)).revision,
    async onDisks() {
      const all = (await records.pools.list()).map(async pool => ({
        ref: refOf('pools', pool),
        disks: [...disksOf(pool), ...(await foundDisks(pool))],
        isOwn: pool.hostId === core.hostId,
      }))
      return (await Promise.all(all)).filter(({ disks }) => disks.length > 0)
    },
  }
}
