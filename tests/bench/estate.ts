import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Vm } from '../../mgmt/api-types.ts'
import { putsOf } from '../../mgmt/src/core/kinds/raw-records.ts'
import { newId } from '../../mgmt/src/core/lib/id.ts'
import { openSqliteStore } from '../../mgmt/src/core/store/sqlite.ts'
import { poolPath } from '../../mgmt/src/storage/driver/pool.files.ts'
import type { ApiClient } from '../lib/api.ts'
import { SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { storeHistory } from './estate-history.ts'
import { sized } from './scale.ts'
import { WATCHES_STALLS } from './stalls.ts'

const GIB = 2 ** 30
const DAY_MS = 86_400_000
/** One VM in this many has backups, and as many of them. */
const BACKUPS_EACH = 10
/** One VM in this many has its disk in the local pool. */
const LOCAL_EVERY = 10
/** Of networks, folders and security groups. Each group selects the VMs of one tag. */
const MANY = sized(50, 2)
/** Of schedules, backup jobs and alert rules. */
const FEW = sized(5, 1)

export interface Estate {
  service: SimService
  api: ApiClient
  vms: number
}

/** What the VMs refer to. */
interface Surroundings {
  hostIds: string[]
  poolIds: Record<'local' | 'shared', string>
  networkIds: string[]
  folderIds: string[]
  /** Created through the API, with a backup. */
  model: Vm
}

async function createSurroundings(api: ApiClient): Promise<Surroundings> {
  const idsOf = async (path: string) =>
    (await api.get<{ items: { id: string }[] }>(`/api/v1/${path}?limit=1000`)).items.map(({ id }) => id)
  const create = async (path: string, body: object) => {
    const { taskId } = await api.post<{ taskId?: string }>(`/api/v1/${path}`, body)
    if (taskId !== undefined) await taskDone(api, { taskId })
  }
  await api.change('PUT', '/api/v1/settings/memory', { limitPercent: null })
  const location = { type: 'nfs', server: 'nas.example', path: '/vault' }
  await create('backup-targets', { name: 'vault', location, passphrase: 'a passphrase for the bench' })
  const rules = [{ direction: 'inbound', protocol: 'tcp', ports: '80, 443' }]
  for (let at = 0; at < MANY; at++) {
    await create('networks', { name: `vlan-${at}`, config: { type: 'bridged', vlan: 100 + at } })
    await create('folders', { name: `folder-${at}` })
    await create('security-groups', { name: `group-${at}`, tags: [`team-${at}`], rules })
  }
  // Nothing becomes due while the bench runs.
  const weekday = new Date(Date.now() + 3 * DAY_MS).toLocaleString('en', { weekday: 'long', timeZone: 'UTC' })
  const schedule = { every: 'week', weekdays: [weekday.toLowerCase()] }
  for (let at = 0; at < FEW; at++) {
    const tags = [`tier-${at}`]
    await create('backup-jobs', { name: `job-${at}`, backupTargetId: 'vault', tags, schedule })
    await create('schedules', { name: `schedule-${at}`, action: 'shutdown', tags, schedule })
    await create('alert-rules', { name: `rule-${at}`, target: 'vms', metric: 'cpuPercent', threshold: 99, tags })
  }
  await create('projects', { name: 'shop' })
  await create('resource-pools', { name: 'lab' })
  const devices = { disks: [{ sizeGiB: 1, poolId: 'shared' }], nics: [{ networkId: 'vlan-0' }] }
  await create('vms', { name: 'model', cpus: 1, memoryMiB: 256, ...devices })
  await create('vms/model/actions/back-up', { backupTargetId: 'vault' })
  const networks = await api.get<{ items: { id: string; name: string }[] }>('/api/v1/networks?limit=1000')
  const poolId = async (name: string) => (await api.get<{ id: string }>(`/api/v1/pools/${name}`)).id
  return {
    hostIds: await idsOf('hosts'),
    poolIds: { local: await poolId('local'), shared: await poolId('shared') },
    networkIds: networks.items.flatMap(({ id, name }) => (name.startsWith('vlan-') ? id : [])),
    folderIds: await idsOf('folders'),
    model: await api.get<Vm>('/api/v1/vms/model'),
  }
}

/** Copies of the model, stored as the service does: creating them one by one would take an hour. */
async function storeVms(stateDir: string, count: number, around: Surroundings) {
  const { hostIds, poolIds, networkIds, folderIds, model } = around
  const store = openSqliteStore(join(stateDir, 'state.db'))
  const at = new Date(Date.now() - 400 * DAY_MS).toISOString()
  const stored = (name: string, hostId: string | undefined, config: object) => {
    return { format: 1, phase: 'ready', hostId, createdAt: at, updatedAt: at, name, config }
  }
  const vms = Array.from({ length: count }, (_, index) => ({ id: newId(), name: `vm-${index}`, createdAt: at }))
  const records = vms.map(({ id, name }, index) => {
    const [hostId, volumeId] = [hostIds[index % hostIds.length], newId()]
    const isLocal = index % LOCAL_EVERY === LOCAL_EVERY - 1
    const poolId = isLocal ? poolIds.local : poolIds.shared
    const file = poolPath(join(stateDir, isLocal ? 'pool' : 'pool/shared'), 'volumes', volumeId)
    writeFileSync(file, '')
    truncateSync(file, GIB)
    const mac = `52:54:01:${index.toString(16).padStart(6, '0').match(/../g)?.join(':')}`
    const config = {
      ...model.config,
      tags: [`team-${index % MANY}`, `tier-${index % FEW}`],
      folderId: folderIds[index % MANY],
      disks: model.config.disks.map(disk => ({ ...disk, id: newId(), volumeId })),
      nics: model.config.nics.map(nic => ({ ...nic, id: newId(), networkId: networkIds[index % MANY], mac })),
    }
    const volume = stored(`${name}-disk-1`, model.state.hostId, { poolId, sizeBytes: GIB, description: '' })
    return putsOf([
      { kind: 'volumes', id: volumeId, isUnique: true, value: volume },
      { kind: 'vms', id, isUnique: true, value: stored(name, hostId, config) },
    ])
  })

  await Promise.all(records.map(puts => store.commit(puts)))
  await store.close()
  return vms
}

/** Copies of the model's backup, in the files of the simulated engine. */
function storeBackups(stateDir: string, vms: readonly { id: string; name: string; createdAt: string }[]): void {
  const root = join(stateDir, 'simulated-backups')
  const repository = join(root, readdirSync(root)[0] ?? '')
  const name = readdirSync(repository).find(each => each.endsWith('.json')) ?? ''
  const { backup, files } = JSON.parse(readFileSync(join(repository, name), 'utf8'))
  for (const vm of vms.filter((_, index) => index % BACKUPS_EACH === 0))
    for (let day = 1; day <= BACKUPS_EACH; day++) {
      const [id, time] = [randomBytes(32).toString('hex'), new Date(Date.now() - day * DAY_MS).toISOString()]
      const labels = { ...backup.labels, name: vm.name, vmCreatedAt: vm.createdAt }
      const copy = { backup: { ...backup, id, subject: vm.id, time, labels }, files }
      writeFileSync(join(repository, `${id}.json`), JSON.stringify(copy))
    }
}

/**
 * A service that manages three simulated hosts. Each VM has a disk, an adapter, tags and a folder, and two thirds of them
 * run. There are as many backups as VMs, and the history grows with them too.
 */
export async function startEstate(vms: number): Promise<Estate> {
  const service = await SimService.start({
    seed: 1,
    validateResponses: false,
    realIntervals: true,
    preload: WATCHES_STALLS,
  })
  try {
    const api = await service.setUp()
    const around = await createSurroundings(api)
    await service.end()
    const stored = await storeVms(service.stateDir, vms, around)
    storeBackups(service.stateDir, stored)
    await storeHistory(service.stateDir, { hostIds: around.hostIds, vms: stored })
    await service.restart()
    return { service, api, vms }
  } catch (error) {
    await service.stop()
    throw error
  }
}
