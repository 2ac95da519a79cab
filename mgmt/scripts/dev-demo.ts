/** The contents of a new development cluster, created through the API as an administrator would. */
import { type DevApi, PASSWORD } from './dev-cluster.ts'

/** All simulated hosts reach this export: `dev.ts` links its directory. */
export const NFS = { type: 'nfs', server: 'nas.example', path: '/srv/vms' }

const NETWORKS = [
  { name: 'servers', config: { type: 'bridged', description: 'Production servers', vlan: 30 } },
  { name: 'office', config: { type: 'bridged', description: 'Office services', vlan: 40 } },
]

/** Each is a folder. The VMs of `Lab` are on local storage, so that HA does not protect them. */
const GROUPS = {
  Shop: { network: 'servers', tags: ['production', 'shop'], isShared: true },
  Platform: { network: 'servers', tags: ['production'], isShared: true },
  Office: { network: 'office', tags: ['production'], isShared: true },
  Lab: { network: 'uplink', tags: ['lab'], isShared: false },
}

/** Name, group, CPUs, memory and disk in GiB. They are spread over the hosts in this order. */
const VMS: readonly [string, keyof typeof GROUPS, number, number, number][] = [
  ['web-1', 'Shop', 4, 8, 40],
  ['web-2', 'Shop', 4, 8, 40],
  ['web-3', 'Shop', 4, 8, 40],
  ['search', 'Shop', 4, 12, 120],
  ['db-1', 'Shop', 8, 24, 400],
  ['db-2', 'Shop', 8, 24, 400],
  ['erp', 'Office', 8, 16, 320],
  ['files', 'Office', 2, 4, 2000],
  ['mail', 'Office', 4, 8, 800],
  ['monitor', 'Platform', 2, 6, 200],
  ['cache', 'Shop', 2, 8, 20],
  ['reports', 'Office', 4, 12, 160],
  ['git', 'Platform', 2, 4, 250],
  ['proxy', 'Platform', 2, 2, 20],
  ['wiki', 'Office', 2, 4, 40],
  ['dc-1', 'Office', 2, 4, 80],
  ['dc-2', 'Office', 2, 4, 80],
  ['vpn', 'Platform', 1, 2, 10],
  ['dns', 'Platform', 1, 2, 10],
  ['queue', 'Shop', 2, 4, 40],
  ['build-1', 'Lab', 8, 8, 100],
  ['test-1', 'Lab', 2, 4, 40],
  ['build-2', 'Lab', 8, 8, 100],
  ['test-2', 'Lab', 2, 4, 40],
]
const OFF = ['test-1', 'test-2']
const WINDOWS = ['erp', 'dc-1', 'dc-2']
/** Two VMs are slow, each for a reason that its page explains and offers to remove. */
const [AT_DISK_LIMIT, AT_LOW_PRIORITY] = ['reports', 'build-2']

interface Item {
  id: string
  name: string
  state: { hosts?: { status: string }[] }
}

export async function fillDevCluster(api: DevApi): Promise<void> {
  const list = async (path: string) => (await api.call<{ items: Item[] }>('GET', path)).items
  const named = (items: readonly Item[], name: string) => items.find(item => item.name === name)
  /** A request that failed may have taken effect, so each attempt looks first. */
  const add = <Body extends { name: string }>(path: string, body: Body) =>
    api.until(async () => {
      if (named(await list(path), body.name) === undefined) await api.run('POST', path, body)
      return true
    })

  for (const network of NETWORKS) await add('/networks', network)
  await add('/pools', { name: 'nas', source: NFS })
  const hosts = (await list('/hosts')).toSorted((a, b) => a.name.localeCompare(b.name))
  const pool = await api.until(async () => {
    const pool = named(await list('/pools'), 'nas')
    const online = pool?.state.hosts?.filter(({ status }) => status === 'online')
    return online?.length === hosts.length ? pool : undefined
  })
  const networks = await list('/networks')
  for (const name of Object.keys(GROUPS)) await add('/folders', { name })
  const folders = await list('/folders')

  const create = async ([name, group, cpus, memoryGiB, sizeGiB]: (typeof VMS)[number], index: number) => {
    const { network, tags, isShared } = GROUPS[group]
    // The simulated guest derives its address from the MAC address.
    const mac = `52:54:00:de:00:${(index + 1).toString(16).padStart(2, '0')}`
    await add('/vms', {
      name,
      hostId: hosts[index % hosts.length]?.id,
      folderId: named(folders, group)?.id,
      guestType: WINDOWS.includes(name) ? 'windows' : 'linux',
      cpus,
      ...(name === AT_LOW_PRIORITY && { cpuPriority: 'low' }),
      memoryMiB: memoryGiB * 1024,
      disks: [
        { sizeGiB, ...(isShared && { poolId: pool.id }), ...(name === AT_DISK_LIMIT && { limits: { iops: 40 } }) },
      ],
      nics: [{ networkId: named(networks, network)?.id, mac }],
      tags,
      start: !OFF.includes(name),
    })
  }
  await Promise.all(
    hosts.map(async (_, host) => {
      for (const [index, vm] of VMS.entries()) if (index % hosts.length === host) await create(vm, index)
    }),
  )

  await add('/vms', {
    name: 'debian-13',
    folderId: named(folders, 'Platform')?.id,
    disks: [{ sizeGiB: 20, poolId: pool.id }],
    nics: [{ networkId: named(networks, 'servers')?.id }],
  })
  await api.until(() => api.call('PATCH', '/vms/debian-13', { template: true }))

  const databases = (await list('/vms')).filter(({ name }) => name.startsWith('db-')).map(({ id }) => id)
  await add('/cluster/placement-rules', { name: 'databases', type: 'apart', vmIds: databases })
  await add('/vms/erp/snapshots', { name: 'Before the upgrade' })
  await add('/users', { name: 'ada', fullName: 'Ada Novak', role: 'operator', password: PASSWORD })
  const location = { type: 'nfs', server: 'vault.example', path: '/srv/backups' }
  await add('/backup-targets', { name: 'vault', location, passphrase: PASSWORD })
  await add('/backup-jobs', {
    name: 'nightly',
    backupTargetId: 'vault',
    tags: ['production'],
    schedule: { every: 'day' },
  })
  await api.until(() => api.run('POST', '/backup-jobs/nightly/actions/run', {}).then(() => true))
  await api.until(() => api.call('PATCH', '/cluster/high-availability', { enabled: true }))
}
