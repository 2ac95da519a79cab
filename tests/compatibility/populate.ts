import type { Cluster } from '../../mgmt/src/cluster/cluster.schema.ts'
import type { ApiClient } from '../lib/api.ts'
import type { OpenApi } from '../lib/openapi.ts'
import { sendBytes } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { populateLevel2 } from './populate-level-2.ts'
import { populateLevel3 } from './populate-level-3.ts'
import { populateLevel4 } from './populate-level-4.ts'
import { idOf, listOf, SSH_KEY, siteOf, USER_PASSWORD } from './site.ts'

const GIB = 1024 ** 3

/** The smallest file that passes as a CD: the signature of ISO 9660 in sector 16. */
function isoFile(label: string): Buffer {
  const bytes = Buffer.alloc(64 * 1024, label)
  bytes.write('\x01CD001\x01', 16 * 2048, 'latin1')
  return bytes
}

/** What only the client knows. */
export interface Secrets {
  token: string
  /** Undefined where the version has only the administrator. */
  user: string | undefined
}

/** Stores one of everything that the API `offered` has and the feature level allows. See `siteOf` for the arguments. */
export async function populate(api: ApiClient, offered: OpenApi, prefix: string, index: number): Promise<Secrets> {
  const has = (method: string, path: string) => offered.paths[`/api/v1${path}`]?.[method] !== undefined
  const description = `Über "${prefix}"\nsecond line`
  const cluster = has('get', '/cluster') ? await api.get<Cluster>('/api/v1/cluster') : undefined
  // In a cluster, the VMs are created where their CD is.
  const hostId = cluster?.hostId
  const site = siteOf(api, prefix, index, hostId)
  const { post, put, create } = site
  const host = `/hosts/${hostId ?? (await listOf(api, '/hosts'))[0]?.id}`

  const { secret: token } = await post<{ secret: string }>('/tokens', { name: prefix, role: 'operator' })
  await put(`${host}/log-forwarding`, { enabled: false, server: `${prefix}.example.org`, port: 6514 })

  const net = `10.${70 + index}.0`
  const dhcp = { rangeStart: `${net}.10`, rangeEnd: `${net}.99` }
  const networks = [
    await create('/networks', 'nat', {
      config: { type: 'nat', description, subnet: `${net}.0/24`, dhcp, dnsServers: ['192.0.2.53'] },
    }),
    await create('/networks', 'vlan', { config: { type: 'bridged', description, vlan: 100 + index } }),
  ]
  const iso = isoFile(prefix)
  const upload = await create('/uploads', 'cd', { kind: 'iso', sizeBytes: iso.length })
  await sendBytes(api, upload, iso)
  await post(`/uploads/${upload}/actions/complete`)
  await create('/uploads', 'unfinished', { kind: 'iso', sizeBytes: iso.length })
  await create('/volumes', 'spare', { sizeBytes: GIB, description })
  const web = await create('/vms', 'web', {
    description,
    cpus: 2,
    hostId,
    memoryMiB: 512,
    firmware: 'bios',
    tags: ['web', prefix],
    cdromImageId: await idOf(api, '/images', `${prefix}-cd`),
    disks: [{ sizeGiB: 1 }, { sizeGiB: 2 }],
    nics: networks.map(networkId => ({ networkId })),
  })
  // Everything below came with the release that has users.
  if (!has('post', '/users')) return { token, user: undefined }

  const user = `${prefix}-operator`
  await post('/users', { name: user, fullName: 'Zoë Operator', role: 'operator', password: USER_PASSWORD })
  await put('/account/ssh-keys', { sshKeys: [`${SSH_KEY}.${prefix}`] })
  await put('/settings/downloads', { allowPrivateAddresses: true })
  await put('/settings/single-sign-on', {
    enabled: false,
    name: prefix,
    issuer: 'https://127.0.0.1:1',
    clientId: prefix,
    clientSecret: 'secret of the client',
    groups: [{ group: 'admins', role: 'administrator' }],
  })

  const poolId = await create('/pools', 'nfs', {
    source: { type: 'nfs', server: 'nas.example.org', path: `/${prefix}` },
  })
  const isOnline = async () => {
    const { state } = await api.get<{ state: { hosts: { status: string }[] } }>(`/api/v1/pools/${poolId}`)
    return state.hosts.every(({ status }) => status === 'online')
  }
  await until('every host has the pool', isOnline, { deadlineMs: 60_000 })
  const overlay = await create('/networks', 'overlay', {
    config: { type: 'overlay', description, subnet: `10.${170 + index}.0.0/24`, dnsServers: [] },
  })
  const folderId = await create('/folders', 'inner', { parentId: await create('/folders', 'outer') })
  const db = await create('/vms', 'db', {
    guestType: 'windows',
    hostId,
    memoryMiB: 512,
    firmware: 'uefi',
    tpm: true,
    secureBoot: true,
    watchdog: 'reset',
    cpuPriority: 'high',
    folderId,
    disks: [
      { sizeGiB: 1, poolId, bus: 'sata' },
      { sizeGiB: 1, poolId, bus: 'scsi', provisioning: 'thick' },
    ],
    nics: [{ networkId: overlay, model: 'e1000e' }],
  })
  await create('/vms', 'cloud', {
    hostId,
    memoryMiB: 512,
    disks: [{ sizeGiB: 1 }],
    nics: [],
    cloudInit: { user: 'debian', sshKeys: [SSH_KEY] },
  })
  for (const name of ['first', 'second']) await post(`/vms/${web}/snapshots`, { name, description })
  await put(`/vms/${web}/snapshot-schedule`, { enabled: false, every: 'week', weekday: 'monday', keep: 3 })
  await post(`/vms/${web}/actions/clone`, { name: `${prefix}-clone` })
  if (cluster?.id)
    await create('/cluster/placement-rules', 'apart', { type: 'apart', strength: 'should', vmIds: [web, db] })
  // Releases of level 1 report no level.
  const level = cluster?.level?.current ?? 1
  if (level >= 2) await populateLevel2(site)
  if (level >= 3) await populateLevel3(site)
  if (level >= 4) await populateLevel4(site, Boolean(cluster?.id))
  return { token, user }
}
