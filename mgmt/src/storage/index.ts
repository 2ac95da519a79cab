import { join } from 'node:path'
import { ifSaved, NEVER_SAVED, systemSetting } from '../core/api/system-setting.ts'
import type { Feature, FeatureContext, Ports } from '../feature.ts'
import { removeLeftoverSockets } from '../system/disks/qemu-nbd.target.ts'
import { stopLeftBehind } from '../system/systemd/run-outside.ts'
import { createHttpDownloads } from './download/download.client.http.ts'
import { DownloadSettings } from './download/download.schema.ts'
import { createLinuxEncryption } from './encryption/encryption.driver.linux.ts'
import { hostKeysIn } from './encryption/host-keys.ts'
import { imagePeers } from './images/image.peers.ts'
import { nbdLink } from './migration/link.driver.nbd.ts'
import { simLink } from './migration/link.driver.sim.ts'
import { linuxPoolMirrors } from './mirrors/mirror.driver.linux.ts'
import { poolPeers } from './pools/pool.peers.ts'
import { poolRestorer } from './pools/pool.restore.ts'
import { storageRoutes } from './storage.routes.ts'
import { createStorageService, type StorageService } from './storage.service.ts'
import { storageRecords } from './storage.store.ts'
import { cephNetworkStore } from './types/ceph/network.store.ts'
import { createLvmGroups } from './types/lvm-thin/volume-group.driver.lvm.ts'
import { volumeGroupRoutes } from './types/lvm-thin/volume-group.routes.ts'
import { createVolumeGroupService } from './types/lvm-thin/volume-group.service.ts'
import { openRealPool, realPoolTypes } from './types/pool.types.ts'

export { copySimDisk, growSimDisk, mergeSimDisk } from './driver/layer.sim.ts'
export { createSimPool } from './driver/pool.driver.sim.ts'
export { seedSimStorage } from './storage.sim-seed.ts'
export { createSimGroups } from './types/lvm-thin/volume-group.driver.sim.ts'
export { simPoolTypes } from './types/types.sim.ts'

export function storageFeature(
  { core, config, sim, local }: FeatureContext,
  ports: Ports,
): Feature<StorageService> & Pick<Ports, 'cephNetworks'> {
  const openPool = sim?.openPool ?? openRealPool(config.poolDir, core.log)
  const addresses = () => ports.hosts.get(core.hostId).host.state.addresses
  const others = poolPeers(() => ports.peers)
  const disksOf = (hostId: string) => (core.owns({ hostId }) ? ports.disks.list(hostId) : others.disksOf(hostId))
  const peers = { ...others, disksOf }
  const encryption = {
    driver: createLinuxEncryption(join(config.stateDir, 'pool-headers')),
    keys: hostKeysIn(join(config.stateDir, 'pool-keys')),
  }
  const mirroring = {
    driver: linuxPoolMirrors,
    notes: hostKeysIn(join(config.stateDir, 'pool-mirrors')),
    graceMs: 30_000,
  }
  const isOwnPoolEncrypted = async () => !sim && (await encryption.driver.isPartitionEncrypted('local'))
  const self = () => {
    const { clusterId, generation = 0 } = local.current?.membership ?? {}
    return { hostId: core.hostId, hostName: peers.hostName(core.hostId), clusterId, generation }
  }
  const poolTypes =
    sim?.poolTypes ??
    realPoolTypes({
      hostId: core.hostId,
      store: core.store,
      log: core.log,
      workers: core.workers,
      roles: core.roles,
      extensions: () => ports.extensions,
      addresses,
      peers,
      encryption,
      mirroring,
      register: poolId => ports.protection.register(poolId),
      hostsAround: () => ports.neighbours.hostsAround(),
      generation: () => local.current?.membership.generation,
      self,
    })
  const service = createStorageService(
    core,
    {
      openPool,
      poolTypes,
      isOwnPoolEncrypted,
      link: sim ? simLink : nbdLink,
      downloads: createHttpDownloads(ports.proxy),
      peers,
      self,
      imagePeers: imagePeers(() => ports.peers),
    },
    ports,
  )
  const groups = createVolumeGroupService(core, sim?.volumeGroups ?? createLvmGroups(core.hostId), ports, () =>
    storageRecords(core).pools.list(),
  )
  /**
   * Tools started by a killed service would interfere with the cleanup at startup. Runs only once: later ones belong to
   * this service.
   */
  let cleanedUp: Promise<void> | undefined
  const start = async () => {
    cleanedUp ??= sim
      ? Promise.resolve()
      : stopLeftBehind()
          .then(removeLeftoverSockets)
          .catch(error => core.log.warn({ err: error }, 'cannot stop tools left over from an earlier run'))
    await cleanedUp
    await service.start()
  }
  return {
    service,
    cephNetworks: cephNetworkStore(core.store),
    routes: [storageRoutes(service), volumeGroupRoutes(groups)],
    background: { storage: { start, close: () => service.close() } },
    withoutHost: service.ofUnreachableHost,
    checks: { pool: () => service.pools.check() },
    restorers: [
      poolRestorer(core, service, async () => ({
        disks: await ports.disks.list(core.hostId),
        groups: await groups.list(core.hostId),
      })),
    ],
    systemSettings: [
      systemSetting({
        key: 'downloads',
        title: 'Downloads from private addresses',
        scope: 'installation',
        schema: DownloadSettings,
        read: () => service.downloads.settings().then(ifSaved),
        write: saved => service.downloads.change(saved, NEVER_SAVED),
      }),
    ],
    supportData: {
      volumes: () => service.volumes.list({}),
      images: () => service.images.list(),
      pools: () => service.pools.list(),
    },
  }
}
