import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { BUILT_IN_ROLES } from '../../mgmt/src/access/grants/roles.rules.ts'
import { putsOf } from '../../mgmt/src/core/kinds/raw-records.ts'
import { newId } from '../../mgmt/src/core/lib/id.ts'
import { openSqliteStore } from '../../mgmt/src/core/store/sqlite.ts'
import { ApiClient } from '../lib/api.ts'
import { ConsoleClient } from '../lib/console.ts'
import { SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { type Figure, figure } from './goals.ts'
import { cpuTimes, quantile } from './load.ts'
import { sized } from './scale.ts'
import { withVms } from './stored-vms.ts'

const PROJECTS = sized(200, 2)
const GRANTS = sized(2_000, 4)
const VMS = sized(10_000, 10)
const REVOCATIONS = sized(10, 1)
const SAMPLE_MS = sized(6_000, 100)

async function storeProjects(stateDir: string): Promise<void> {
  const now = new Date().toISOString()
  const records = (kind: string, length: number, configOf: (index: number) => object) =>
    Array.from({ length }, (_, index) => {
      const value = { format: 1, name: `${kind}-${index}`, config: configOf(index), createdAt: now, updatedAt: now }
      return { kind, id: newId(), isUnique: false, value }
    })
  const projects = records('projects', PROJECTS, () => ({
    description: '',
    addressRange: null,
    poolIds: [],
    networkIds: [],
    imageIds: [],
  }))
  const ids = projects.map(({ id }) => id)
  const grants = records('grants', GRANTS, index => ({
    roleId: BUILT_IN_ROLES[0]?.id,
    user: `user-${index}`,
    projectId: ids[index % PROJECTS],
  }))
  await withVms(VMS, 0, ['alpha'], ids)(stateDir)
  const store = openSqliteStore(join(stateDir, 'state.db'))
  await store.commit(putsOf([...projects, ...grants]))
  await store.close()
}

const token = async (api: ApiClient, name: string, role: string) =>
  (await api.post<{ secret: string }>('/api/v1/tokens', { name, role })).secret

async function benchList(): Promise<Figure> {
  const service = await SimService.start({ seed: 1, validateResponses: false, prepare: storeProjects })
  try {
    const api = await service.setUp()
    // A store that was not empty at the first start counts as that of an update.
    await api.post('/api/v1/cluster/actions/confirm-update', {})
    const { hostname: host, port } = new URL(service.url)
    const path = `/api/v1/vms?limit=${VMS / PROJECTS}`
    const median = async (secret: string, total: number) => {
      const page = await api.as(secret).get<{ total: number }>(path)
      if (page.total !== total) throw new Error(`${page.total} VMs are listed instead of ${total}`)
      const headers = { authorization: `Bearer ${secret}` }
      return quantile(await cpuTimes({ host, port: Number(port), path, headers }, service.pid, SAMPLE_MS), 0.5)
    }
    const member = await token(api, 'member', 'none')
    const grant = (index: number) =>
      api.post('/api/v1/grants', { tokenId: 'member', roleId: 'viewer', projectId: `projects-${index}` })
    await grant(0)
    const all = await median(await token(api, 'all', 'administrator'), VMS)
    const ofOne = await median(member, VMS / PROJECTS)
    for (let index = 1; index < PROJECTS; index++) await grant(index)
    const ofEvery = await median(member, VMS)
    const what = `list of VMs for a member against an administrator, with ${PROJECTS} projects, ${GRANTS} grants and ${VMS} VMs`
    const note = `a page of ${VMS / PROJECTS}, median CPU time of the service: ${ofOne.toFixed(1)} against ${all.toFixed(1)} ms; ${ofEvery.toFixed(1)} ms for a member of all ${PROJECTS} projects`
    return figure({ key: 'memberListRatio', what, goal: '≤ 1.2', unit: '×', note }, ofOne / all, { atMost: 1.2 })
  } finally {
    await service.stop()
  }
}

async function benchRevocation(): Promise<Figure> {
  const [alpha, bravo] = [
    await SimService.start({ seed: 0, host: 'alpha' }),
    await SimService.start({ seed: 0, host: 'bravo' }),
  ]
  try {
    const api = await alpha.setUp()
    await taskDone(
      api,
      await api.post('/api/v1/cluster/members', { address: new URL(bravo.url).host, code: bravo.setupCode }),
    )
    await taskDone(api, await api.post('/api/v1/vms', { name: 'web', hostId: 'bravo', start: true }))
    const member = (await ApiClient.connect(bravo.url)).as(await token(api, 'member', 'none'))
    const seconds: number[] = []
    for (let round = 0; round < REVOCATIONS; round++) {
      await api.post('/api/v1/grants', { name: 'brief', tokenId: 'member', roleId: 'vm-user', vmId: 'web' })
      using serial = await until('the console opens', () => ConsoleClient.open(member, 'web', 'serial'))
      const begin = performance.now()
      await api.change('DELETE', '/api/v1/grants/brief')
      while (!serial.isClosed && performance.now() - begin < 60_000) await delay(10)
      seconds.push((performance.now() - begin) / 1000)
    }
    const note = `the slowest of ${REVOCATIONS}; two services with real etcd`
    return figure(
      { key: 'revocationS', what: 'a revoked grant closes a console on another host', goal: '≤ 2 s', unit: 's', note },
      Math.max(...seconds),
      { atMost: 2 },
    )
  } finally {
    await Promise.all([alpha.stop(), bravo.stop()])
  }
}

export const benchPermissions = async (): Promise<Figure[]> => [await benchList(), await benchRevocation()]
