import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { ApiClient } from '../../../tests/lib/api.ts'
import { Segment } from '../../../tests/lib/segment.ts'
import { PASSWORD, SimService } from '../../../tests/lib/service.ts'
import { taskDone } from '../../../tests/lib/tasks.ts'
import { until } from '../../../tests/lib/wait.ts'
import type { Vm } from '../model/vms/vm.schema.ts'
import type { Cluster } from './cluster.schema.ts'

const NAMES = ['alpha', 'bravo', 'charlie'] as const
const SOON = { deadlineMs: 60_000 }

/** Three services on a network of their own, one of which is disconnected from the others while clients continue. */
describe.runIf(Segment.isPossible())('a host that is cut off from the cluster', () => {
  let segment: Segment
  const services: SimService[] = []
  let [alpha, charlie]: ApiClient[] = []
  const on = (api: ApiClient | undefined) => api ?? expect.fail('a host did not start')
  const clusterOf = (api: ApiClient | undefined) => on(api).get<Cluster>('/api/v1/cluster')
  const vmsOf = async (api: ApiClient | undefined) =>
    (await on(api).get<{ items: Vm[] }>('/api/v1/vms')).items.map(({ name, state }) => `${name} ${state.power}`).sort()
  const tokensOf = async (api: ApiClient | undefined) =>
    (await on(api).get<{ items: { name: string }[] }>('/api/v1/tokens')).items.map(({ name }) => name).sort()
  const addToken = (api: ApiClient | undefined, name: string) =>
    on(api).call<{ code?: string; message?: string }>('POST', '/api/v1/tokens', { body: { name, role: 'viewer' } })

  beforeAll(async () => {
    segment = new Segment(NAMES)
    const started = await Promise.all(
      NAMES.map(async host => {
        const place = { address: segment.addressOf(host), namespace: segment.namespaceOf(host) }
        const service = await SimService.start({ seed: 1, host, ...place })
        services.push(service)
        return service
      }),
    )
    const [first, ...others] = started
    alpha = await first?.setUp()
    for (const other of others) {
      const access = { address: new URL(other.url).host, code: other.setupCode }
      await taskDone(on(alpha), await on(alpha).post('/api/v1/cluster/members', access))
    }
    charlie = await ApiClient.connect(started[2]?.url ?? '')
    await charlie.login(PASSWORD)
    const votes = async () => (await clusterOf(charlie)).members.every(({ voter }) => voter)
    await until('all three vote', votes, SOON)
  }, 180_000)
  afterAll(async () => {
    await Promise.all(services.map(service => service.stop()))
    segment?.remove()
  })

  it('refuses changes with the reason, runs its VMs, and has lost nothing when it is reconnected', async () => {
    segment.cutOff('charlie')
    await until('it notices', async () => (await clusterOf(charlie)).readOnlyReason !== null, SOON)
    const refused = await addToken(charlie, 'cut-off')
    expect([refused.status, refused.body.code]).toEqual([503, 'unavailable'])
    expect(refused.body.message).toContain('majority')
    const { items } = await on(charlie).get<{ items: Vm[] }>('/api/v1/vms')
    const own = items.find(({ state }) => state.hostName === 'charlie')
    const action = own?.state.power === 'running' ? 'stop' : 'start'
    await taskDone(on(charlie), await on(charlie).post(`/api/v1/vms/${own?.id}/actions/${action}`))

    await until('the others go on', async () => (await addToken(alpha, 'majority')).status === 201, SOON)
    const lost = async () => (await clusterOf(alpha)).members.find(({ name }) => name === 'charlie')?.status
    await until('the others say that it does not respond', async () => (await lost()) === 'unreachable', SOON)

    segment.heal()
    await until('it takes changes again', async () => (await addToken(charlie, 'back')).status === 201, SOON)
    await until('all know it again', async () => (await lost()) === 'online', SOON)
    await until('both know all tokens', async () => (await tokensOf(alpha)).length === 2, SOON)
    expect(await tokensOf(charlie)).toEqual(['back', 'majority'])
    const isTold = async () => String(await vmsOf(alpha)) === String(await vmsOf(charlie))
    await until('both show the same VMs', isTold, SOON)
    expect(await vmsOf(alpha)).toHaveLength(3)
    expect((await vmsOf(alpha)).some(vm => vm.endsWith(action === 'stop' ? 'off' : 'running'))).toBe(true)
  }, 300_000)
})
