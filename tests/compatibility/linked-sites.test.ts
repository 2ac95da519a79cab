import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { installedFiles } from '../../automation/cli/bundle.ts'
import type { RecoveryPlan } from '../../mgmt/src/disaster-recovery/recovery-plans/plan.schema.ts'
import type { StandbyVm } from '../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Site, SiteCode } from '../../mgmt/src/sites/site.schema.ts'
import type { ApiClient } from '../lib/api.ts'
import { inRepo } from '../lib/paths.ts'
import { PREVIOUS, type Release } from '../lib/releases.ts'
import { SimService } from '../lib/service.ts'
import { until } from '../lib/wait.ts'
import { lqxVariables, Workstation } from '../lib/workstation.ts'
import { CONFIRM, LONG, SLOW_POLL, SOON } from './checks.ts'
import { finished } from './site.ts'

/** The first release with sites. It writes the data, which has start locks in place of holdings. */
const RELEASE: Release = '0b6b8113'
const accepts = { role: 'administrator', replicas: { poolIds: ['local'] } }

type End = { name: string; service: SimService; api: ApiClient }

const get = <T>({ api }: End, path: string) => api.get<T>(`/api/v1${path}`)
const post = <T>({ api }: End, path: string, body?: object) => finished(api, api.post<T>(`/api/v1${path}`, body))
const remove = ({ api }: End, path: string) => api.change('DELETE', `/api/v1${path}`)
const standbyAt = async (end: End, name: string) => (await get<StandbyVm>(end, `/standby-vms/${name}`)).state

async function start(name: string): Promise<End> {
  const service = await SimService.start({ release: RELEASE, seed: 0, host: name })
  return { name, service, api: await service.setUp() }
}

/** Such as `running`, `off superseded` or `absent`. */
async function stateAt(end: End, name: string): Promise<string> {
  const vm = (await get<{ items: Vm[] }>(end, '/vms')).items.find(each => each.name === name)
  return `${vm?.state.power ?? 'absent'} ${vm?.state.startLock ?? ''}`.trim()
}

async function protect(from: End, to: End, name: string): Promise<void> {
  await post(from, '/vms', { name, memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'uplink' }] })
  await post(from, '/replications', { name, vmId: name, siteId: to.name, intervalSeconds: 3600 })
  await post(from, `/replications/${name}/actions/run`)
  const networkMappings = [{ from: 'uplink', networkId: 'uplink' }]
  await post(to, '/recovery-plans', { name, groups: [{ standbyVmIds: [name] }], networkMappings })
}

/** The replica gets newer, and keeps its volumes. */
async function expectCycle(from: End, to: End, name: string): Promise<void> {
  const { disks, backupTime } = await standbyAt(to, name)
  await post(from, `/replications/${name}/actions/run`)
  const after = await standbyAt(to, name)
  expect(after).toMatchObject({ status: 'ready', disks })
  expect(Date.parse(after.backupTime ?? '')).toBeGreaterThan(Date.parse(backupTime ?? ''))
}

describe(`a site that is updated, and one that stays at ${PREVIOUS} and feature level 3`, { timeout: LONG }, () => {
  let old: End
  let updated: End

  const untilLinked = async () => {
    const responds = (from: End, to: End) => get(from, `/replication-targets?siteId=${to.name}`)
    await until('both sites respond', () => Promise.all([responds(old, updated), responds(updated, old)]), SOON)
  }
  const invitation = async () => ({
    address: new URL(old.service.url).host,
    code: (await post<SiteCode>(old, '/sites/actions/make-code', { accepts })).code,
  })
  const restart = async (release?: Release) => {
    await updated.service.restart(release)
    await untilLinked()
  }
  const expectCycles = async () => {
    await expectCycle(old, updated, 'inbound')
    await expectCycle(updated, old, 'outbound')
  }

  beforeAll(async () => {
    old = await start('old')
    updated = await start('updated')
    await post(updated, '/sites', { ...(await invitation()), accepts })
    await untilLinked()
    await protect(old, updated, 'inbound')
    await protect(updated, old, 'outbound')
    await protect(old, updated, 'untouched')
    await old.api.change('PATCH', '/api/v1/replications/untouched', { enabled: false })
    await protect(updated, old, 'moved')
    await post(old, '/recovery-plans/moved/actions/fail-over', { type: 'planned' })
    await old.service.restart(PREVIOUS)
    await untilLinked()
  }, LONG)
  afterAll(async () => void (await Promise.all([old, updated].map(end => end?.service.stop()))))

  it('keep their replicas and their locks, and go on replicating in both directions', async () => {
    const { disks, backupTime } = await standbyAt(updated, 'untouched')
    await restart()
    expect(await standbyAt(updated, 'untouched')).toMatchObject({ disks, backupTime })
    await expect(post(updated, '/vms/moved/actions/start')).rejects.toThrow()
    expect(await stateAt(updated, 'moved')).toContain('superseded')
    await expectCycles()
  })

  it('go on after a rollback, and when the update is confirmed', async () => {
    await restart(PREVIOUS)
    await expectCycles()
    await restart()
    await updated.api.post(CONFIRM)
    await expectCycles()
  })

  it('start a replica that only the release has written', async () => {
    await post(updated, '/recovery-plans/untouched/actions/fail-over', { type: 'unplanned' })
    expect(await stateAt(updated, 'untouched')).toBe('running')
    await expect.poll(() => stateAt(old, 'untouched'), SLOW_POLL).toContain('superseded')
  })

  it.each(['inbound', 'outbound'])('fail the %s VM over and back', async name => {
    const [home, away] = name === 'inbound' ? [old, updated] : [updated, old]
    for (const [from, to] of [
      [home, away],
      [away, home],
    ] as const) {
      await post(to, `/recovery-plans/${name}/actions/fail-over`, { type: 'planned' })
      await expect.poll(() => stateAt(from, name), SLOW_POLL).toBe('off superseded')
      expect(await stateAt(to, name)).toBe('running')
      await post(to, `/recovery-plans/${name}/actions/reverse`, {})
    }
    expect((await get<RecoveryPlan>(away, `/recovery-plans/${name}`)).state.vms).toMatchObject([{ status: 'ready' }])
  })

  it('create new replications, and the updated one keeps a replica that the other deletes', async () => {
    await protect(updated, old, 'later-out')
    await protect(old, updated, 'later-in')
    await remove(old, '/replications/later-in')
    expect(await standbyAt(updated, 'later-in')).toMatchObject({ status: 'abandoned', disks: [{}] })
  })

  it('pair again, and the updated one continues the former site with lqx', async () => {
    const { id } = await get<Site>(updated, '/sites/old')
    using user = new Workstation()
    Object.assign(user.env, await lqxVariables(updated.api))
    mkdirSync(join(user.home, 'bin'))
    for (const [name, text] of Object.entries(await installedFiles(inRepo('.'))))
      writeFileSync(join(user.home, 'bin', name.replace('.cjs', '')), text, { mode: 0o755 })
    expect((await user.attempt('lqx site delete old')).stderr).toMatch(/standby-vms +later-in[\s\S]*Add --yes/)
    expect(await user.run('lqx site dependents old')).toContain('later-out')
    await user.run('lqx site delete old --yes')
    expect(await user.run('lqx former-site list')).toContain(id)
    await remove(old, '/sites/updated')
    const { address, code } = await invitation()
    user.write('code.txt', code)
    await user.run(
      `lqx site create --address ${address} --code-file code.txt --accepts-replicas-pools local --former-site old`,
    )
    await untilLinked()
    expect(await get(updated, '/sites/old')).toMatchObject({
      id,
      config: { accepts: { replicas: { failback: true } } },
    })
    expect((await get<Site>(old, '/sites/updated')).id).not.toBe(id)
    // Level 3 cannot continue a site, so its end of each replication has to be created again.
    await remove(updated, '/replications/later-out')
    await post(updated, '/replications', { name: 'later-out', vmId: 'later-out', siteId: id })
    await post(updated, '/replications/later-out/actions/run')
  })
})
