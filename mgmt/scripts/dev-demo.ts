/** The contents of a new development cluster, created through the API as an administrator would. */
import type { DevApi } from './dev-cluster.ts'

/** All simulated hosts reach this export: `dev.ts` links its directory. */
export const NFS = { type: 'nfs', server: 'nas.example', path: '/srv/vms' }

const NETWORKS = [
  { name: 'servers', config: { type: 'bridged', description: 'Production servers', vlan: 30 } },
  { name: 'office', config: { type: 'bridged', description: 'Office services', vlan: 40 } },
]

/** Those of the group `lab` are on local storage, so that HA does not protect them. */
const GROUPS = {
  shop: { network: 'servers', tags: ['production', 'shop'], isShared: true },
  office: { network: 'office', tags: ['production'], isShared: true },
  lab: { network: 'uplink', tags: ['lab'], isShared: false },
}

/** Name, group, CPUs, memory and disk in GiB. They are spread over the hosts in this order. */
const VMS: readonly [string, keyof typeof GROUPS, number, number, number][] = [
  ['web-1', 'shop', 4, 8, 40],
  ['web-2', 'shop', 4, 8, 40],
  ['web-3', 'shop', 4, 8, 40],
  ['cache-1', 'shop', 2, 8, 20],
  ['db-1', 'shop', 8, 16, 200],
  ['db-2', 'shop', 8, 16, 200],
  ['erp', 'office', 8, 16, 120],
  ['files', 'office', 2, 4, 500],
  ['mail', 'office', 4, 8, 250],
  ['monitor', 'office', 2, 4, 80],
  ['proxy', 'office', 2, 2, 20],
  ['wiki', 'office', 2, 2, 40],
  ['build-1', 'lab', 8, 8, 100],
  ['build-2', 'lab', 8, 8, 100],
  ['test-1', 'lab', 2, 4, 40],
]
const OFF = ['build-2', 'test-1']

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

  const create = async ([name, group, cpus, memoryGiB, sizeGiB]: (typeof VMS)[number], index: number) => {
    const { network, tags, isShared } = GROUPS[group]
    // The simulated guest derives its address from the MAC address.
    const mac = `52:54:00:de:00:${(index + 1).toString(16).padStart(2, '0')}`
    await add('/vms', {
      name,
      hostId: hosts[index % hosts.length]?.id,
      cpus,
      memoryMiB: memoryGiB * 1024,
      disks: [{ sizeGiB, ...(isShared && { poolId: pool.id }) }],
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

  const databases = (await list('/vms')).filter(({ name }) => name.startsWith('db-')).map(({ id }) => id)
  await add('/cluster/placement-rules', { name: 'databases', type: 'apart', vmIds: databases })
  const location = { type: 'nfs', server: 'vault.example', path: '/srv/backups' }
  await add('/backup-targets', { name: 'vault', location, passphrase: 'development only' })
  await add('/backup-jobs', {
    name: 'nightly',
    backupTargetId: 'vault',
    tags: ['production'],
    schedule: { every: 'day' },
  })
  await api.until(() => api.run('POST', '/backup-jobs/nightly/actions/run', {}).then(() => true))
  await api.until(() => api.call('PATCH', '/cluster/high-availability', { enabled: true }))
}
