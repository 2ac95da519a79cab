import { describe, expect, it, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { done, ended, lastRun, post, problemsOf, recoverySites, refusal, SOON } from '../../testing/recovery.ts'
import type { TestSite } from '../../testing/sites.ts'
import type { RecoveryPlan } from './plan.schema.ts'

vi.setConfig({ testTimeout: 180_000 })
const sites = recoverySites()
const { statesOf } = sites
const LAN = { from: 'lan', networkId: 'dr-lan' }

const action = (plan: string, verb = 'fail-over') => `/recovery-plans/${plan}/actions/${verb}`
async function change({ api }: TestSite, path: string, body: object, method: 'PATCH' | 'PUT' = 'PATCH') {
  const response = await api.send(method, path, body)
  expect(response.statusCode, response.body).toBeLessThan(300)
}
const stateOf = async (plan: string, site = sites.dr): Promise<RecoveryPlan['state']> =>
  (await site.api.get(`/recovery-plans/${plan}`)).state

/** One pattern for each VM; null for one that is ready. */
async function expectProblems(plan: string, ...patterns: (RegExp | null)[]) {
  const found = async () => {
    const { isReady, vms } = await stateOf(plan)
    return [isReady, ...vms.map(vm => vm.problem ?? null)]
  }
  const problems = patterns.map(each => each && expect.stringMatching(each))
  await expect.poll(found, SOON).toEqual([patterns.every(each => each === null), ...problems])
}

async function replicate(name: string, settings: object = {}, prepare?: () => Promise<unknown>) {
  const { hq, siteId } = sites
  const hardware = { memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'lan' }] }
  await hq.api.createVm({ name, ...hardware, ...settings })
  await prepare?.()
  await post(hq, '/replications', { name, vmId: name, siteId, intervalSeconds: 3600 })
  await done(hq, `/replications/${name}/actions/run`)
}
const createPlan = (name: string, standbyVmIds: string[], more = {}) =>
  post(sites.dr, '/recovery-plans', { name, groups: [{ standbyVmIds }], networkMappings: [LAN], ...more })

const filtersOf = async ({ api }: TestSite, vmId: string): Promise<string[]> => {
  const [adapters, groups] = [await api.get('/network-adapters'), await api.get('/security-groups')]
  const ids = adapters.items.find((each: { vmId: string }) => each.vmId === vmId).securityGroupIds
  return groups.items.flatMap(({ id, name }: { id: string; name: string }) => (ids.includes(id) ? name : [])).sort()
}

describe('Ready', () => {
  it('adds up the memory of a plan, and a planned failover refuses before it locks anything', async () => {
    for (const name of ['big-1', 'big-2']) await replicate(name, { memoryMiB: 70 * 1024 })
    await createPlan('big', ['big-1', 'big-2'])
    await expectProblems('big', null, /memory/)
    expect(await problemsOf(sites.dr)).toEqual(['Recovery plan big is not ready'])
    await expect.poll(() => sites.dr.api.get('/standby-vms/big-2'), SOON).toMatchObject({ state: { isReady: true } })
    const { error, log } = await ended(sites.dr, action('big'), { type: 'planned' })
    expect(error?.message).toMatch(/^big-2 failed: .*memory/)
    expect(JSON.stringify(log)).not.toContain('Shutting down')
    await sites.dr.api.send('DELETE', '/recovery-plans/big')
    await createPlan('big', ['big-1'])
    await expectProblems('big', null)
  })

  it('is lost while a standby is paused', async () => {
    await change(sites.dr, '/standby-vms/big-1', { enabled: false })
    await expectProblems('big', /paused.*An unplanned failover/)
    expect(await problemsOf(sites.dr)).toEqual(['Recovery plan big is not ready'])
    await change(sites.dr, '/standby-vms/big-1', { enabled: true })
    await expectProblems('big', null)
    expect(await problemsOf(sites.dr)).toEqual([])
  })

  it('is lost with an alert for a VM that is deleted or gets no first copy, and without one during that copy', async () => {
    const { hq, dr, siteId } = sites
    await hq.api.createVm({ name: 'late', memoryMiB: 256, disks: [{ sizeGiB: 1 }] })
    const { service } = hq.deps.features.sites
    const never = Promise.withResolvers<never>()
    never.promise.catch(() => {})
    vi.spyOn(service, 'openStream').mockReturnValue(never.promise)
    await post(hq, '/replications', { name: 'late', vmId: 'late', siteId })
    await createPlan('late', ['late'])
    expect([(await stateOf('late')).isReady, await problemsOf(dr)]).toEqual([false, []])
    await change(dr, '/standby-vms/late', { enabled: false })
    await expectProblems('late', /no complete copy.*paused/)
    never.reject(new ApiError('unavailable', 'The link is down.'))
    await dr.api.send('DELETE', '/standby-vms/late')
    await expectProblems('late', /has been deleted/)
    expect(await problemsOf(dr)).toEqual(['Recovery plan late is not ready'])
    await dr.api.send('DELETE', '/recovery-plans/late')
    await hq.api.send('DELETE', '/replications/late')
  })

  it('is the same dry run for a single standby', async () => {
    const { dr } = sites
    const state = async () => (await dr.api.get('/standby-vms/big-2')).state
    await expect.poll(state, SOON).toMatchObject({ isReady: false, problem: expect.stringContaining('"lan"') })
    await dr.api.createVm({ name: 'big-2' })
    await change(dr, '/standby-vms/big-2', { networkMappings: [LAN] })
    await expect.poll(() => problemsOf(dr), SOON).toEqual(['Standby VM big-2 cannot fail over'])
    expect(await refusal(dr, '/standby-vms/big-2/actions/fail-over', {})).toBe((await state()).problem)
    await change(dr, '/standby-vms/big-2', { name: 'big-3' })
    await expect.poll(() => problemsOf(dr), SOON).toEqual([])
  })
})

describe("a customer's VM", () => {
  const ACME = { projectId: 'acme', tags: ['db', 'web'] }
  const MAPPINGS = {
    projectMappings: [{ from: 'acme', projectId: 'acme' }],
    securityGroupMappings: [{ from: 'acme:admins', securityGroupId: 'acme:admins' }],
  }

  it('is not ready until its project and its groups are mapped, and within their quota', async () => {
    const { hq, dr } = sites
    for (const site of [hq, dr]) {
      await post(site, '/projects', { name: 'acme', networkIds: site === hq ? ['lan'] : [] })
      await post(site, '/security-groups', { name: 'db', projectId: 'acme', tags: ['db'] })
      await post(site, '/security-groups', { name: 'admins', projectId: 'acme' })
      await post(site, '/security-groups', { name: 'operator', tags: ['web'] })
      await post(site, '/security-groups', {
        name: 'mail',
        mandatory: { scope: 'all-except', projectIds: ['default'] },
      })
    }
    await replicate('crm', ACME, async () => {
      await change(hq, '/security-groups/admins', { vmIds: ['crm'] })
      await change(hq, '/vms/crm/snapshot-schedule', { every: 'day', keep: 3 }, 'PUT')
      await post(hq, '/schedules', { name: 'evening', action: 'shutdown', vmIds: ['crm'], schedule: { every: 'day' } })
    })
    await replicate('erp', ACME)
    await createPlan('acme', ['crm', 'erp'])
    await expectProblems('acme', /project "acme" is not mapped/, /project "acme" is not mapped/)
    expect((await ended(dr, action('acme'), { type: 'planned' })).error?.message).toContain('is not mapped')
    await change(dr, '/recovery-plans/acme', { projectMappings: MAPPINGS.projectMappings })
    await expectProblems('acme', /acme:admins/, /"dr-lan" is not shared/)
    await change(dr, '/projects/acme', { networkIds: ['dr-lan'] })
    await expectProblems('acme', /"acme:admins", so it would start disconnected/, null)
    await change(dr, '/recovery-plans/acme', MAPPINGS)
    await change(dr, '/projects/acme/quota', { vms: 1 }, 'PUT')
    await expectProblems('acme', null, /quota for VMs/)
    await change(dr, '/projects/acme/quota', { vms: 2, storageGiB: 2 }, 'PUT')
    await expectProblems('acme', null, null)
    expect((await stateOf('acme')).vms[0]?.preview?.leftBehind).toEqual(['schedule evening'])
  })

  it('is tested in its project, and behind its groups', async () => {
    const { dr } = sites
    await change(dr, '/recovery-plans/acme', { networkMappings: [{ ...LAN, testNetworkId: 'nat' }] })
    await post(dr, action('acme', 'test'), { minutes: 5, bootSeconds: 1 })
    await expect.poll(() => lastRun(dr, 'acme'), SOON).toMatchObject({ status: 'testing' })
    const vmId = (await lastRun(dr, 'acme')).vms[0]?.vmId ?? ''
    expect((await dr.api.get(`/vms/${vmId}`)).projectId).toBe(await dr.api.idOf('/projects', 'acme'))
    expect(await filtersOf(dr, vmId)).toEqual(['admins', 'db', 'mail'])
    await expectProblems('acme', null, null)
  })

  it('has them before its first start, with its volumes and its snapshot schedule', async () => {
    const { dr } = sites
    await done(dr, action('acme'), { type: 'planned', vms: ['crm'] })
    const { id, projectId, config } = await dr.api.get('/vms/crm')
    expect(projectId).toBe(await dr.api.idOf('/projects', 'acme'))
    expect((await dr.api.get(`/volumes/${config.disks[0].volumeId}`)).projectId).toBe(projectId)
    expect(await filtersOf(dr, id)).toEqual(['admins', 'db', 'mail'])
    expect((await dr.api.get('/vms/crm/snapshot-schedule')).config).toMatchObject({ keep: 3 })
    expect((await lastRun(dr, 'acme')).vms[0]?.notes).toBe('These stay at the source: schedule evening.')
  })

  it('gets everything back with its failback, also what was edited in the meantime', async () => {
    const { hq, dr } = sites
    await dr.api.send('GET', '/vms/crm/guest')
    await done(dr, action('acme', 'reverse'), { vms: ['crm'], discardChanges: true })
    await change(hq, '/security-groups/admins', { vmIds: [] })
    await change(hq, '/schedules/evening', { vmIds: ['erp'] })
    await done(hq, action('acme'), { type: 'planned' })
    const { id, projectId } = await hq.api.get('/vms/crm')
    expect(projectId).toBe(await hq.api.idOf('/projects', 'acme'))
    expect(await filtersOf(hq, id)).toEqual(['admins', 'db', 'mail'])
    expect((await hq.api.get('/schedules/evening')).config.vmIds).toContain(id)
    expect((await hq.api.get('/vms/crm/snapshot-schedule')).config).toMatchObject({ keep: 3 })
  })

  it("starts disconnected, and outside the operator's project, without a mapping", async () => {
    const { dr } = sites
    await replicate('stray', ACME)
    await done(dr, '/standby-vms/stray/actions/fail-over', { networkMappings: [LAN] })
    const { id, ...vm } = await dr.api.get('/vms/stray')
    const projectId = await dr.api.idOf('/projects', 'from-hq')
    expect(vm).toMatchObject({ projectId, config: { nics: [{ connected: false }] }, state: { power: 'running' } })
    expect(await filtersOf(dr, id)).toEqual(['mail'])
  })

  it('is migrated to the project and the groups that have the same names', async () => {
    const { hq, dr, siteId } = sites
    await hq.api.createVm({ name: 'mover', ...ACME, nics: [{ networkId: 'lan' }], disks: [{ sizeGiB: 1 }] })
    await change(dr, '/projects/acme/quota', {}, 'PUT')
    const networkMappings = [{ from: 'lan', to: 'dr-lan' }]
    await done(hq, '/vms/mover/actions/migrate-to-site', { siteId, networkMappings, keepSource: true })
    expect(await filtersOf(dr, (await dr.api.get('/vms/mover')).id)).toEqual(['db', 'mail'])
  })
})

describe('new addresses', () => {
  const addresses = { sourceSubnet: '10.1.0.0/24', targetSubnet: '10.2.0.0/24', command: 'set {address}' }
  const network = { addresses: ['10.1.0.7/24'], gateways: ['10.1.0.1'], nameServers: [] }
  const configOf = async ({ api }: TestSite, name: string) => (await api.get(`/vms/${name}`)).config

  /** Records each command of a guest, with whether its adapter was connected then. */
  function commandsAt(site: TestSite) {
    const { context } = site.deps.features.vms.service.backups
    const { agentOf } = context
    const commands: [unknown, boolean | undefined][] = []
    vi.spyOn(context, 'agentOf').mockImplementation(id => (name, schema, given, ...rest) => {
      if (name === 'guest-exec') commands.push([given?.arg, context.require(id).config.nics[0]?.connected])
      return agentOf(id)(name, schema, given, ...rest)
    })
    return commands
  }

  it('are previewed', async () => {
    const { hq, dr } = sites
    const nics = [{ networkId: 'nat' }, { networkId: 'lan' }]
    await replicate('cloud', { nics, cloudInit: { otherNetworks: [network] } })
    const declared = { start: true, nics: [{ networkId: 'lan', addresses: ['10.1.0.8'] }] }
    await replicate('legacy', declared, () => hq.api.send('GET', '/vms/legacy/guest'))
    await createPlan('moved', ['cloud', 'legacy'])
    const networkMappings = [
      { ...LAN, addresses },
      { from: 'nat', networkId: null },
    ]
    await change(dr, '/recovery-plans/moved', { networkMappings })
    await expectProblems('moved', null, null)
    expect((await stateOf('moved')).vms.map(vm => vm.preview?.addresses)).toMatchObject([
      [{ from: '10.1.0.7', to: '10.2.0.7', method: 'cloud-init' }],
      [{ from: '10.1.0.8', to: '10.2.0.8', method: 'command' }],
    ])
  })

  it('are given to test VMs, and to the VMs before they are connected', async () => {
    const { dr } = sites
    const commands = commandsAt(dr)
    await done(dr, action('moved', 'test'), { vms: ['legacy'] })
    await done(dr, action('moved'), { type: 'planned' })
    const command = ['-c', 'set 10.2.0.8']
    expect(commands).toEqual([
      [command, undefined],
      [command, false],
    ])
    expect((await configOf(dr, 'legacy')).nics).toMatchObject([{ addresses: ['10.2.0.8'], connected: true }])
    // The first adapter is omitted, so the second takes its position.
    const moved = { addresses: ['10.2.0.7/24'], gateways: ['10.2.0.1'] }
    expect((await configOf(dr, 'cloud')).cloudInit.network).toMatchObject(moved)
  })

  it('are undone by the failback', async () => {
    const { hq, dr } = sites
    const commands = commandsAt(hq)
    await done(dr, action('moved', 'reverse'), { confirmed: true, discardChanges: true })
    await done(hq, action('moved'), { type: 'planned' })
    expect(commands).toEqual([[['-c', 'set 10.1.0.8'], false]])
    expect((await configOf(hq, 'legacy')).nics).toMatchObject([{ addresses: ['10.1.0.8'], connected: true }])
    // The omitted adapter is back in its position.
    expect((await configOf(hq, 'cloud')).cloudInit).toMatchObject({ network: null, otherNetworks: [network] })
    expect(statesOf('legacy')[0]).toBe('running')
  })
})
