import { afterAll, afterEach, beforeAll, expect, vi } from 'vitest'
import type { Task } from '../core/tasks/task.schema.ts'
import type { RecoveryRun } from '../disaster-recovery/recovery-plans/plan.schema.ts'
import { pairSites, type TestSite, testSite, untilConnected } from './sites.ts'

export const SOON = { timeout: 60_000, interval: 100 }

export async function post({ api }: TestSite, path: string, body?: object) {
  const response = await api.send('POST', path, body)
  expect(response.statusCode, response.body).toBeLessThan(300)
  return response.body && response.json()
}

export const refusal = async ({ api }: TestSite, path: string, body?: object): Promise<string> =>
  (await api.send('POST', path, body)).json().message

export const ended = async (site: TestSite, path: string, body?: object): Promise<Task> =>
  await site.deps.core.tasks.wait((await post(site, path, body)).taskId)

export const done = async (site: TestSite, path: string, body?: object) =>
  expect(await ended(site, path, body)).toMatchObject({ status: 'succeeded', error: null })

export const lastRun = async ({ api }: TestSite, plan: string): Promise<RecoveryRun> =>
  (await api.get(`/recovery-plans/${plan}/runs`)).items[0]

/** Such as `running`, `off superseded` or `absent`. */
export function stateOf({ deps }: TestSite, name: string): string {
  const { power = 'absent', startLock = '' } =
    deps.features.vms.service.list().find(vm => vm.name === name)?.state ?? {}
  return `${power} ${startLock}`.trim()
}

export const problemsOf = async ({ deps }: TestSite) =>
  (await deps.features.recoveryPlans.service.problems()).map(({ title }) => title)

/** Runs `fault` once, before or after the `nth` call of a step of a failover that this site makes. */
export function atStep(
  { deps }: TestSite,
  when: 'before' | 'after',
  step: string,
  fault: () => unknown,
  nth = 1,
): void {
  const sites = deps.features.sites.service
  const { call } = sites
  let calls = 0
  vi.spyOn(sites, 'call').mockImplementation(async (siteId, operation, ...rest) => {
    const isDue = operation.name.endsWith(`.${step}`) && ++calls === nth
    if (isDue && when === 'before') await fault()
    const response = await call(siteId, operation, ...rest)
    if (isDue && when === 'after') await fault()
    return response
  })
}

/** Two paired sites for the tests of a file: `hq` has the network `lan`, and `dr` has `dr-lan`. */
export function recoverySites() {
  const sites = {} as { hq: TestSite; dr: TestSite; siteId: string }
  beforeAll(async () => {
    sites.hq = await testSite('hq')
    sites.dr = await testSite('dr')
    sites.siteId = await pairSites(sites.hq, sites.dr)
    await post(sites.hq, '/networks', { name: 'lan', config: { type: 'bridged', vlan: 10 } })
    await post(sites.dr, '/networks', { name: 'dr-lan', config: { type: 'bridged', vlan: 20 } })
  }, 120_000)
  afterEach(() => void vi.restoreAllMocks())
  afterAll(() => Promise.all([sites.hq.close(), sites.dr.close()]))

  const createVm = async (name: string) => {
    const hardware = { memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'lan' }] }
    const vm = await sites.hq.api.createVm({ name, ...hardware, autostart: true, start: true })
    // The host learns that the guest has an agent.
    await sites.hq.api.send('GET', `/vms/${name}/guest`)
    return vm
  }

  return Object.assign(sites, {
    createVm,
    /** Replicates new VMs, and gives each a group of a new plan. */
    async protect(plan: string, ...names: string[]) {
      await Promise.all(
        names.map(async name => {
          await createVm(name)
          await post(sites.hq, '/replications', { name, vmId: name, siteId: sites.siteId, intervalSeconds: 3600 })
          await done(sites.hq, `/replications/${name}/actions/run`)
        }),
      )
      const groups = names.map(name => ({ standbyVmIds: [name] }))
      await post(sites.dr, '/recovery-plans', {
        name: plan,
        groups,
        networkMappings: [{ from: 'lan', networkId: 'dr-lan' }],
      })
    },
    async reconnect() {
      sites.hq.restore()
      for (const { api } of [sites.hq, sites.dr])
        await vi.waitFor(() => api.get(`/replication-targets?siteId=${sites.siteId}`), SOON)
      await untilConnected(sites.siteId, sites.hq, sites.dr)
    },
    /** At `hq`, and at `dr`. */
    statesOf: (name: string) => [stateOf(sites.hq, name), stateOf(sites.dr, name)],
  })
}
