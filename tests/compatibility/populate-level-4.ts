import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import { listOf, patch, type Site } from './site.ts'

const SECRET = 'a secret of level 4'

/** A replica with recovery points and mappings. Without a site, it is kept in the same installation. */
async function addReplica(site: Site): Promise<void> {
  const { prefix, hostId, post, create } = site
  const vmId = await create('/vms', 'replicated', { hostId, memoryMiB: 512, disks: [{ sizeGiB: 1 }], nics: [] })
  const id = await create('/replications', 'replicated', { vmId, intervalSeconds: 3600 })
  for (let cycle = 0; cycle < 2; cycle++) await post(`/replications/${id}/actions/run`)
  await patch(site, `/standby-vms/${prefix}-replicated`, { recoveryPoints: { hours: 48 }, keepAbandonedDays: 7 })
}

/** Stores what came with feature level 4, beside the data of `populateLevel3`. */
export async function populateLevel4(site: Site, isCluster: boolean): Promise<void> {
  const { api, prefix, index, hostId, put, create } = site
  await create('/schedules', 'evening', { action: 'shutdown', tags: ['unused'], schedule: { every: 'day' } })
  await put('/settings/memory', { limitPercent: 400 - index })
  await create('/vms', 'elastic', { hostId, memoryMiB: 1024, minMemoryMiB: 512 })
  const url = `https://images.example/${prefix}.qcow2`
  const cloudImages = [{ name: prefix, title: 'Our own', url, checksumUrl: `${url}.sha256` }]
  await put('/settings/downloads', { allowPrivateAddresses: true, cloudImages })
  const share = { type: 'smb', share: `//files.example/${prefix}`, user: 'backup', password: SECRET }
  await create('/backup-targets', 'share', { location: share, passphrase: SECRET })
  await patch(site, `/import-waves/${prefix}-wave`, { diskBuses: [{ vm: `shop-web-0${index + 1}`, bus: 'sata' }] })
  await patch(site, `/recovery-plans/${prefix}-shop`, {
    projectMappings: [{ from: 'default', projectId: `${prefix}-shop` }],
  })
  if (isCluster) return await addReplica(site)
  // Simulated disks are blank again after a restart, so this pool stays offline, which a cluster's tests would wait for.
  const disks = await listOf<HostDisk>(api, `/hosts/${hostId}/disks`)
  const [disk, mirrorDisk] = ['DATA1', 'DATA2'].map(name => disks.find(({ serial }) => serial === name)?.id)
  if (index === 0) await create('/pools', 'mirror', { source: { type: 'disk', disk, mirrorDisk, mirrored: true } })
}
