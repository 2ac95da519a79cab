import { inspectDisks } from '../../../../../installer/execute/serving.ts'
import { ApiError, notFound } from '../../../core/api/errors.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { inTurns } from '../../../core/lib/in-turn.ts'
import { monitorMap, osdsByMonitors } from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { readUsage } from '../../../system/ceph/df.ts'
import * as rbd from '../../../system/ceph/rbd.ts'
import { type PoolOnDisks, requireBlank } from '../../disks/disk.rules.ts'
import type { Space } from '../../storage.driver.ts'
import { poolKind, volumeKind } from '../../storage.kind.ts'
import { createDevicePool } from '../lvm-thin/lvm-thin.pool.ts'
import type { PoolRef, PoolTask, PoolType, PoolTypeOptions } from '../pool.types.ts'
import { setPlannedDowntime } from './ceph.absence.ts'
import { cephAdministrator } from './ceph.admin.ts'
import { cephClaims } from './ceph.claim.ts'
import { asUser, cephClients, tryImages } from './ceph.clients.ts'
import { createCluster, newAccess, removeCluster } from './ceph.cluster.ts'
import { createReleases } from './ceph.devices.ts'
import { disksToAdd, idOfDisk } from './ceph.disk-ids.ts'
import { localDisks, prepareDisks, removeUnfinished, untilUsed, useDisks } from './ceph.disks.ts'
import { cephFence } from './ceph.fence.ts'
import { BETWEEN_NETWORKS } from './ceph.health.ts'
import { cephHolders } from './ceph.holders.ts'
import { completeJoin, joinHost, leaveHost, monitorAddresses } from './ceph.hosts.ts'
import { explainAccess, imagesIn } from './ceph.images.ts'
import { continueAlone, removeLostHost, requireLost } from './ceph.lost.ts'
import { cephTopology } from './ceph.members.ts'
import { cephNetworks } from './ceph.network.ts'
import { checkOtherHosts, otherHostsOf } from './ceph.others.ts'
import { localOsdIds, removeDisks } from './ceph.removal.ts'
import { repairPool } from './ceph.repair.ts'
import * as rules from './ceph.rules.ts'
import { spaceCache } from './ceph.space.ts'
import { clusterState, stateWithoutQuorum } from './ceph.state.ts'
import { type CephAccess, cephStore } from './ceph.store.ts'
import { cephUpkeep } from './ceph.upkeep.ts'
import { cephWitness } from './ceph.witness.ts'
import type { CephDiskRemoval } from './cluster.schema.ts'
import { peeringUpkeep } from './peering.ts'
import { lacksPairs, NEEDS_PAIRS, spaceOf } from './placement.rules.ts'
import { raiseCopies, refuseNewHost } from './placement.ts'
import type { CephSource } from './source.schema.ts'
import { splitWatch } from './split.ts'
import { writePastCache } from './write-outside.ts'

const placeOf = ({ id }: Pick<PoolRef, 'id'>, { user = rules.USER, pool }: CephSource): rbd.RbdPool => ({
  configFile: daemons.clientConfig(id),
  user,
  pool: pool ?? rules.poolOf(id),
})

const hostDisks = async () => (await inspectDisks()).disks

const blankDisks = async (ids: readonly string[], others: readonly PoolOnDisks[] = []) => {
  const disks = await hostDisks()
  return ids.map(id => requireBlank(disks, id, others).path)
}

/** Ceph storage, which every host of a cluster uses. Its software is a system extension. */
export function cephType(options: PoolTypeOptions): PoolType<CephSource> {
  const { hostId, store, extensions, peers, register } = options
  const keys = cephStore(store)
  const volumes = readKind(store, volumeKind)
  const isKnownVolume = volumes.has
  const claims = cephClaims({ hostId, hostIds: () => peers.hostIds(), isKnownVolume })
  const { admit, release: releaseOthers } = createReleases(async id => (await volumes.header(id))?.hostId === hostId)
  const claimed = new Set<string>()
  const clients = cephClients(keys)
  const seen = spaceCache()
  const asAdministrator = cephAdministrator(keys, extensions)
  const members = { ...cephTopology(options), hostName: (id: string) => peers.hostName(id) }
  const networks = cephNetworks({ ...options, keys, asAdministrator })
  const splits = splitWatch({ ...options, members, reaches: networks.reaches, keys, asAdministrator })
  const planned = (source: CephSource) => members.withZones(rules.plannedDisks(hostId, source))

  const space = async (pool: PoolRef, source: CephSource): Promise<Space> => {
    splits.refuseCutOff(pool.id)
    return await seen(pool.id, async () => {
      const usage = await readUsage(placeOf(pool, source)).catch(error => {
        throw explainAccess(error)
      })
      return spaceOf(usage, source.disks !== undefined)
    })
  }

  const tryAccess = (access: CephAccess) =>
    asUser(access, async at => {
      await tryImages(at)
      await claims.refuseTaken(at)
    })

  /** The extension is no longer needed; it does no harm if it stays active until the next boot. */
  const deactivate = async () => {
    // Without them the devices of running VMs would lose their names.
    if ((await daemons.isUsed()) || (await rbd.hasDevices())) return
    await extensions()
      .deactivate('ceph')
      .catch(() => {})
  }

  const existing = ({ monitors = [], user = '', pool = '' }: CephSource, key: string | undefined): CephAccess => {
    if (key !== undefined) return { monitors, user, key, pool }
    throw new ApiError('invalid_request', `Enter the key of the user "${user}": "ceph auth get-key client.${user}".`)
  }

  /** Serialises changes to the daemons and disks of this host. */
  const inTurn = inTurns()
  let isTidying = false
  const keepMonitors = (poolId: string, monitors: string[]) => keys.publish(poolId, { monitors })
  /** Removes one disk of this host, or all of them. A host without disks needs no daemons. */
  const drain = (pool: PoolRef, source: CephSource, task: PoolTask, only?: CephDiskRemoval) =>
    inTurn(async () => {
      const ids = only === undefined ? await localOsdIds(pool) : [only.disk]
      await removeDisks(pool, { ids, copies: rules.copiesOf(source), acceptLoss: only?.acceptLoss }, task)
      if ((await localOsdIds(pool)).length === 0) await leaveHost(hostId, monitors => keepMonitors(pool.id, monitors))
    })
  const keepUp = cephUpkeep({
    hostId,
    placesOf: networks.placesOf,
    topology: members,
    publish: keys.publish,
  })
  const witness = cephWitness({ ...options, keys, topology: members, networks })
  const reconcileHere = async () => {
    const owner = await daemons.ownerHere()
    if (owner === undefined) return await witness.join()
    const access = await keys.get(owner)
    if (access === undefined) return (await witness.hasLeft()) ? await daemons.removeAll().then(deactivate) : undefined
    const { own, isRemoved } = access
    if (isRemoved === true) {
      await removeCluster({ id: owner })
      await deactivate()
    } else if (own !== undefined) await keepUp(owner, { ...access, own })
  }
  /** All daemons of a host have the same settings: those of another cluster would be lost. */
  const refuseOther = async ({ id }: Pick<PoolRef, 'id'>) => {
    const owner = await daemons.ownerHere()
    if (owner !== undefined && owner !== id)
      throw new ApiError('in_use', 'This host has disks in another Ceph pool. A host can belong to only one.')
  }
  /** The disk is blank again; disks that were added before are kept. */
  const undoAdding = async (pool: PoolRef, isNew: boolean) => {
    await removeUnfinished(pool)
    if (isNew && (await localDisks(pool)).length === 0) await daemons.removeAll()
  }
  const tidy = (pool: PoolRef) => {
    isTidying = true
    void inTurn(() => removeUnfinished(pool))
      .catch(() => {})
      .finally(() => {
        isTidying = false
      })
  }

  return {
    shared: true,

    async check(source, { others, secret }) {
      if (source.disks === undefined) {
        const access = existing(source, secret)
        await extensions().activate('ceph')
        try {
          return await tryAccess(access)
        } catch (error) {
          await deactivate()
          throw error
        }
      }
      if (new Set(source.disks).size < source.disks.length)
        throw new ApiError('invalid_request', 'Specify each disk only once.')
      const { copies } = rules.firstRedundancy(source)
      if (lacksPairs(copies, planned(source))) throw new ApiError('invalid_request', NEEDS_PAIRS)
      await blankDisks(source.disks, others)
      await checkOtherHosts(source, { hostId, peers, keys })
      const owner = await daemons.ownerHere()
      if (owner !== undefined) {
        const isKnown = await readKind(store, poolKind).has(owner)
        const own = 'This host already has disks in a Ceph pool. Add the new disks to that pool.'
        const left = 'This host still runs Ceph for a pool that was removed while offline. See "Ceph" in the help.'
        throw new ApiError('in_use', isKnown ? own : left)
      }
      await networks.bestIn(source.network ?? null)
      // Throws an error that says what to do.
      if ((await extensions().status('ceph')).state === 'missing') await extensions().activate('ceph')
    },

    async create(pool, source, task) {
      task.log('Activating the Ceph extension')
      await extensions().activate('ceph')
      if (source.disks === undefined) return await keys.put(pool.id, existing(source, task.secret))
      const place = await networks.bestOf(pool.id)
      const access = newAccess(place.address, pool)
      await keys.put(pool.id, access)
      const disks = await blankDisks(source.disks)
      await refuseOther(pool)
      const redundancy = rules.firstRedundancy(source)
      const cluster = { ...redundancy, ...place, hostId, access, disks, isEncrypted: source.encrypted ?? false }
      await inTurn(() => createCluster(pool, cluster, task, otherHostsOf(pool, source, planned(source), peers, task)))
      await witness.invite(pool, planned(source), task)
    },

    sourceAfterCreation: rules.sourceAfterCreation,

    async attach(pool, source) {
      const access = await keys.get(pool.id)
      if (access === undefined) throw new ApiError('unavailable', 'The key of this pool is missing.')
      // Says why, if this host has no address in the network of the pool.
      await networks.placesOf(pool.id)
      await extensions().activate('ceph')
      await clients.write(pool.id, access)
      await daemons.startWithHost()
      // Needs the monitors, which may still be starting: retried until the pool is online.
      if (!isTidying && (await daemons.ownerHere()) === pool.id) tidy(pool)
      if (claimed.has(pool.id)) return
      splits.refuseCutOff(pool.id)
      await claims.claim(placeOf(pool, source), pool).catch(error => {
        throw explainAccess(error)
      })
      claimed.add(pool.id)
    },

    async requireOwn(pool, source) {
      await claims.requireOwn(placeOf(pool, source), pool).catch(error => {
        throw explainAccess(error)
      })
    },

    async changeAddress(pool, { current, wanted }, { secret }) {
      const access = await keys.get(pool.id)
      if (access === undefined || current.monitors === undefined || wanted.monitors === undefined)
        throw new ApiError('invalid_request', 'The monitors and keys of this Ceph cluster are managed automatically.')
      if (wanted.user !== current.user || wanted.pool !== current.pool)
        throw new ApiError('invalid_request', 'Only the monitors and the key of an existing cluster can be changed.')
      const next = { ...access, monitors: wanted.monitors, key: secret ?? access.key }
      await extensions().activate('ceph')
      await asUser(next, async at => {
        await claims.requireSame(at, pool)
        await tryImages(at)
      })
      await keys.put(pool.id, next)
      await clients.refresh()
    },

    async detach(pool, source) {
      await rbd.disconnectAll(placeOf(pool, source).pool)
      await clients.remove(pool.id)
      // A host without disks in it is done.
      await deactivate()
    },

    async destroy(pool, source, { log }) {
      const access = await keys.get(pool.id)
      if (source.monitors !== undefined && access !== undefined)
        await extensions()
          .activate('ceph')
          .then(() => asUser(access, at => claims.release(at, pool)))
          .catch(error => log(`The Ceph pool remains marked as in use: ${error.message}`))
      await inTurn(() => removeCluster(pool))
      await keys.remove(pool.id)
      await deactivate()
    },

    async reconcile() {
      await clients.refresh()
      // Once the monitor has moved, the kernel would wait for it until the next boot.
      for (const { id, pool } of clients.pools())
        if (await networks.isOnlyMonitorMoving(id)) await rbd.disconnectAll(pool)
      await releaseOthers(clients.pools())
      await inTurn(reconcileHere)
    },

    watch: splits.check,
    restartPeering: peeringUpkeep(options.log),

    async whyNeeded(pool) {
      if ((await daemons.ownerHere()) !== pool.id) return undefined
      return rules.whyNeeded(pool.name, (await localDisks(pool)).length > 0)
    },

    async setPlannedDowntime(pool, isAbsent) {
      if ((await daemons.ownerHere()) === pool.id) await setPlannedDowntime(hostId, isAbsent)
    },

    async addDisks(pool, source, ids, task) {
      if (source.disks === undefined)
        throw new ApiError(
          'illegal_state',
          'This is an external Ceph cluster. Add disks with the tools of that cluster.',
        )
      const paths = await disksToAdd(await hostDisks(), pool, ids)
      const access = await keys.get(pool.id)
      if (access?.own === undefined) throw new ApiError('unavailable', 'The keys of this pool are missing.')
      await extensions().activate('ceph')
      const own = { ...access, own: access.own }
      const copies = rules.copiesOf(source)
      await inTurn(async () => {
        await refuseOther(pool)
        const isNew = (await daemons.ownerHere()) !== pool.id
        if (isNew && pool.phase === 'ready')
          refuseNewHost(
            copies,
            members.withZones(await asAdministrator(pool, osdsByMonitors)),
            planned({ type: 'ceph', disks: paths }),
          )
        const how = { copies, failureDomain: 'disk', isEncrypted: source.encrypted ?? false } as const
        const place = await networks.bestOf(pool.id)
        try {
          if (isNew) await joinHost(pool, { ...how, ...place, hostId, access: own, disks: paths })
          task.log(paths.length > 0 ? `Adding ${paths.join(', ')}` : 'The disks are already in the pool')
          await useDisks(await prepareDisks(pool, paths, how.isEncrypted), task.signal)
        } catch (error) {
          // A cleanup that fails now is repeated when the host uses the pool next time.
          await undoAdding(pool, isNew).catch(() => {})
          throw error
        }
        await untilUsed(pool, task)
        if ((await daemons.joiningWith()) === undefined) return
        task.log('Distributing the copies across the hosts')
        await completeJoin(hostId, own, copies, members)
        await keepMonitors(pool.id, await monitorAddresses())
      })
      // The disks of other hosts are found by their content.
      return pool.hostId === hostId ? { ...source, disks: [...new Set([...source.disks, ...ids])] } : source
    },

    async cluster(pool, source) {
      const copies = rules.copiesOf(source)
      const isHere = (await daemons.ownerHere()) === pool.id
      const stalled = isHere ? await stateWithoutQuorum(hostId, members, copies) : undefined
      if (stalled !== undefined) return stalled
      const own = (await keys.get(pool.id))?.staying === undefined ? [] : [BETWEEN_NETWORKS]
      return await asAdministrator(pool, at => clusterState(at, members, copies, own)).catch(error => {
        throw explainAccess(error)
      })
    },

    async raiseCopies(pool, source, copies) {
      await asAdministrator(pool, at => raiseCopies(at, copies))
      return { ...source, copies }
    },

    changeNetwork: networks.change,

    repair: (pool, request, task) => asAdministrator(pool, at => repairPool(at, members, request, task)),

    async removeDisk(pool, source, request, task) {
      const { disk } = request
      // Disks of other hosts may have the same names.
      const id = pool.hostId === hostId ? await idOfDisk(await hostDisks(), pool, disk, source.disks ?? []) : undefined
      await drain(pool, source, task, request)
      return { ...source, disks: source.disks?.filter(each => each !== id) }
    },

    async removeHost(pool, source, id, task) {
      if (id !== hostId) throw notFound('host', id)
      await drain(pool, source, task)
      return pool.hostId === hostId ? { ...source, disks: [] } : source
    },

    checkLostHost: async request => void (await requireLost(request, members, peers)),

    async removeLostHost(pool, source, request, task) {
      const { host: name, acceptLoss = false } = request
      const label = await requireLost(request, members, peers)
      await asAdministrator(pool, async at => {
        const how = { copies: rules.copiesOf(source), acceptLoss, continueAlone: () => continueAlone(hostId, members) }
        await removeLostHost(at, { name, label, ...how }, task)
        await keepMonitors(pool.id, (await monitorMap(at)).addresses)
      })
      return pool.hostId !== undefined && rules.nameOfHost(pool.hostId) === name ? { ...source, disks: [] } : source
    },

    async disks(_source, pool) {
      const here = (await daemons.ownerHere()) === pool.id ? await localDisks(pool) : []
      return here.flatMap(({ group }) => group.disks.map(({ path }) => path.slice(path.lastIndexOf('/') + 1)))
    },

    space,
    fence: (pool, source) => cephFence(placeOf(pool, source)),
    open(pool, source) {
      const at = placeOf(pool, source)
      const images = imagesIn(
        at,
        () => space(pool, source),
        async () => await register?.(pool.id),
      )
      return { ...createDevicePool({ ...images, admit }, writePastCache), freesLate: true, claims: cephHolders(at) }
    },
  }
}
