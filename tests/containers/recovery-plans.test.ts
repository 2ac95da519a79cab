import { statSync } from 'node:fs'
import type { Locator } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { RecoveryPlan, RecoveryRun } from '../../mgmt/src/disaster-recovery/recovery-plans/plan.schema.ts'
import type { Replication } from '../../mgmt/src/disaster-recovery/replication/replication.schema.ts'
import type { StandbyVm } from '../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { controlsOf } from '../lib/controls.ts'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { administratorAt } from '../system/administrator.ts'
import { StageContext, TASK_MS } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { guestImage } from '../system/guest-images.ts'
import { SERVICE, waitForRestart } from '../system/kill-service.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { KILLED_SERVICE, tolerate } from './lab/health.ts'
import { bootSecondSite, pairSites } from './lab/sites.ts'
import { onContainers } from './lab/suite.ts'

/** The example of "Losing a site" in the manual. */

const PLAN = '/recovery-plans/shop'
const PATIENT = { deadlineMs: 2 * TASK_MS, everyMs: 500 }
/** Only this VM makes the round trips, because each costs a boot. */
const DB = { vms: ['db'] }
/** The guest has no agent, so a user vouches for it. */
const CHECKED = { ...DB, confirmed: true }

async function confirmAndDiscard(within: Pick<Locator, 'getByRole'>) {
  for (const name of [/^I have checked/, /^Discard/]) await within.getByRole('checkbox', { name }).check()
}

const get = <T>({ api }: StageContext, path: string) => api.get<T>(`/api/v1${path}`)
const post = <T = { taskId: string }>({ api }: StageContext, path: string, body?: object) =>
  api.post<T>(`/api/v1${path}`, body)
const done = async (site: StageContext, path: string, body?: object) =>
  await taskDone(site.api, await post(site, path, body), PATIENT.deadlineMs)
const lastRun = async (site: StageContext) => (await get<{ items: RecoveryRun[] }>(site, `${PLAN}/runs`)).items[0]

async function inGuest(site: StageContext, nameOrId: string, line: string, response: RegExp) {
  const serial = await guestConsole(site, await get<Vm>(site, `/vms/${nameOrId}`))
  return (await serial.command(line, response).finally(() => serial.close()))[1]
}
const writeNote = (site: StageContext, vm: string, note: string) => inGuest(site, vm, `write ${note}`, /stored/)
const noteOf = (site: StageContext, vm: string) => inGuest(site, vm, 'read', /note=(\S*)\s/)
const setAddress = (site: StageContext, vm: string, address: string) =>
  inGuest(site, vm, `sh ip addr add ${address}/24 dev eth0; echo code=$?`, /code=0/)

onContainers('a recovery plan between two sites', { name: 'plans' }, hosts => {
  const [hq, dr] = [new StageContext(), new StageContext()]
  let siteId: string
  const reconnected = async () => {
    for (const site of [hq, dr])
      await until('the other site responds', () => get(site, `/replication-targets?siteId=${siteId}`), PATIENT)
  }
  const running = (site: StageContext) => site.virsh('list --name | sort | xargs')

  const inPlanDialog = async (
    opener: string,
    action: string,
    fillIn: (dialog: Locator) => Promise<void>,
    site = dr,
  ) => {
    const before = (await lastRun(site))?.id
    await using visitor = await administratorAt(site.machine.url, TASK_MS)
    const { click } = controlsOf({ visitor })
    await visitor.page.goto('/backups?tab=plans')
    await click(opener)
    await fillIn(visitor.page.getByRole('dialog'))
    await visitor.screenshot(`dialog ${action}`)
    await click(action)
    await visitor.page.getByRole('dialog', { name: 'Reports of shop' }).waitFor()
    const taskId = await until(
      'the run has begun',
      () => lastRun(site).then(run => run?.id !== before && run?.taskId),
      PATIENT,
    )
    await taskDone(site.api, { taskId }, PATIENT.deadlineMs)
    await visitor.screenshot(`plan ${action}`)
  }

  beforeAll(async () => {
    hq.machine = hosts.first
    hq.api = hosts.api
    dr.api = await bootSecondSite(hosts)
    dr.machine = hosts.machineOf(BRAVO)
    siteId = await pairSites(hq.api, dr.api)

    const { id: imageId } = await guestImage(hq, { name: 'guest', kind: 'disk', path: GUESTS.disk })
    for (const name of ['db', 'web']) {
      const hardware = { cpus: 1, memoryMiB: 256, firmware: 'bios', disks: [{ sizeGiB: 1, imageId }] }
      await done(hq, '/vms', { name, ...hardware, nics: [{ networkId: 'nat' }], autostart: true, start: name === 'db' })
      await post(hq, '/replications', { name, vmId: name, siteId, intervalSeconds: 3600 })
    }
    await writeNote(hq, 'db', 'replicated')
    for (const name of ['db', 'web']) await done(hq, `/replications/${name}/actions/run`)
  })

  it('is created and tested in the browser, isolated from production', async () => {
    await using visitor = await administratorAt(dr.machine.url, TASK_MS)
    const { page } = visitor
    const { click, field, fill } = controlsOf({ visitor })
    await page.goto('/backups?tab=plans')
    await click('Create recovery plan')
    await fill('Name', 'shop')
    await click('Add group')
    for (const [at, name] of ['db', 'web'].entries()) {
      await page.getByRole('combobox', { name: 'Standby VMs' }).nth(at).fill(name)
      await page.getByRole('option', { name, exact: true }).click()
    }
    await field('nat after a failover').selectOption({ label: 'uplink' })
    await visitor.screenshot('plan create')
    await click('Create')
    await click('Test…')
    await fill('Screenshot after', '20')
    await click('Start test')
    const run = await until(
      'the report is complete',
      () => lastRun(dr).then(last => last?.status !== 'running' && last),
      PATIENT,
    )
    const started = { status: 'unconfirmed', hasScreenshot: true }
    expect(run, JSON.stringify(run)).toMatchObject({ status: 'testing', vms: [started, started] })
    await page.getByRole('img', { name: 'Screen of web' }).waitFor()

    const [db = '', web = ''] = run.vms.map(vm => vm.vmId ?? '')
    expect(await noteOf(dr, db)).toBe('replicated')
    await writeNote(dr, db, 'only-in-the-test')
    await setAddress(dr, db, '10.0.2.201')
    await setAddress(dr, web, '10.0.2.202')
    await expect.poll(() => inGuest(dr, web, 'ping 10.0.2.201', /ping=(ok|failed)/)).toBe('ok')
    expect(await inGuest(dr, web, `ping ${BRAVO.address}`, /ping=(ok|failed)/)).toBe('failed')
    await writeNote(hq, 'db', 'during-the-test')
    await done(hq, '/replications/db/actions/run')

    await visitor.screenshot('plan report')
    await click('End test')
    await page.getByRole('dialog').getByText('Succeeded', { exact: true }).waitFor()
    expect(await dr.virsh('list --all')).toBe('')
    expect(await dr.run('ovs-vsctl list-br')).not.toContain('lqt')
    await click('Done')
    await visitor.screenshot('plan list')
    await click('Fail over…')
    await visitor.screenshot('plan fail over')
    expect(visitor.problems).toEqual([])
  })

  it('connects a test VM to the test network that is chosen', async () => {
    const networkMappings = [{ from: 'nat', networkId: 'uplink', testNetworkId: 'nat' }]
    await dr.api.change('PATCH', `/api/v1${PLAN}`, { networkMappings })
    await post(dr, `${PLAN}/actions/test`, { ...DB, bootSeconds: 1, minutes: 30 })
    const vmId = await until('it runs', async () => (await lastRun(dr))?.vms[0]?.vmId, PATIENT)
    expect(await noteOf(dr, vmId)).toBe('during-the-test')
    await until('it has a lease', async () => (await get<Vm>(dr, `/vms/${vmId}`)).state.addresses.length > 0, PATIENT)
    await post(dr, `${PLAN}/actions/end-test`)
  })

  it('gives the VM back to its source when the target is killed during the shutdown', async () => {
    tolerate(KILLED_SERVICE)
    // The guest ignores the power button, which holds the failover at this step.
    await inGuest(hq, 'db', 'sh killall -STOP dd; echo code=$?', /code=0/)
    await post(dr, `${PLAN}/actions/fail-over`, { type: 'planned', ...DB })
    await until('db is locked', async () => (await hq.vm('db')).state.power === 'shutting-down', PATIENT)
    const pid = await dr.run(SERVICE)
    await dr.run(`kill -9 ${pid}`)
    await hq.virsh('destroy db')
    await waitForRestart(dr, pid)
    await until('db runs again', async () => (await running(hq)) === 'db', PATIENT)
    await until('the run is interrupted', async () => (await lastRun(dr))?.status === 'interrupted', PATIENT)
    await reconnected()
    expect(await running(dr)).toBe('')
  })

  it('loses no write in a planned failover', async () => {
    await writeNote(hq, 'db', 'before-the-shutdown')
    // This note stays in the guest's cache until it shuts down, so only the last cycle can carry it.
    const keepCache = 'echo 0 >/proc/sys/vm/dirty_writeback_centisecs; exec 3</dev/vda; sleep 9999 &'
    const write = 'printf at-the-shutdown | dd of=/dev/vda seek=1048576 conv=sync'
    await inGuest(hq, 'db', `sh ${keepCache} ${write}; echo code=$?`, /code=0/)
    await done(dr, `${PLAN}/actions/fail-over`, { type: 'planned', ...DB })
    expect(await noteOf(dr, 'db')).toBe('at-the-shutdown')
    expect(await running(hq)).toBe('')
    await expect(hq.act('db', 'start')).rejects.toThrow('over to another site')
  })

  it('fails back, and sends only the differences', async () => {
    const { id } = await hq.vm('db')
    await writeNote(dr, 'db', 'written-at-dr')
    await done(dr, `${PLAN}/actions/reverse`, CHECKED)
    const { lastComparison } = (await get<Replication>(dr, '/replications/db')).state
    expect(lastComparison?.sentBytes).toBeLessThan(statSync(GUESTS.disk).size / 50)
    await done(hq, `${PLAN}/actions/fail-over`, { type: 'planned' })
    expect(await noteOf(hq, id)).toBe('written-at-dr')
    expect(await running(dr)).toBe('')
    await done(hq, `${PLAN}/actions/reverse`, { confirmed: true })
  })

  it('fails over without the source, which does not start the superseded VM when it returns', async () => {
    await writeNote(hq, 'db', 'never-replicated')
    await hosts.first.off()
    await inPlanDialog('Fail over…', 'Fail over 1 VM', async dialog => {
      await dialog.getByText('Unplanned', { exact: true }).click()
      await dialog.getByRole('checkbox', { name: 'web' }).uncheck()
      await dialog.getByRole('textbox').fill('shop')
    })
    expect(await noteOf(dr, 'db')).toBe('written-at-dr')

    await hosts.first.boot()
    await hosts.logIn()
    hq.api = hosts.api
    await until('web starts with its host', async () => (await running(hq)).includes('web'), PATIENT)
    await until('db is superseded', async () => (await hq.vm('db')).state.startLock === 'superseded', PATIENT)
    expect(await running(hq)).toBe('web')
    await reconnected()
    await expect(done(dr, `${PLAN}/actions/reverse`, CHECKED)).rejects.toThrow('never replicated')
    await inPlanDialog('Reverse replication…', 'Reverse replication', confirmAndDiscard)
  })

  it('a user migrates a VM to the other site', async () => {
    await hq.api.change('DELETE', '/api/v1/replications/web')
    await writeNote(hq, 'web', 'migrated')
    const { id, config } = await hq.vm('web')
    await using visitor = await administratorAt(hq.machine.url, PATIENT.deadlineMs)
    const { click, field } = controlsOf({ visitor })
    await visitor.page.goto('/vms')
    await visitor.page.getByRole('row', { name: /web/ }).getByRole('checkbox').check()
    await click('Migrate')
    await field('Adapters on nat').selectOption('uplink')
    await visitor.screenshot('migrate to site')
    await click('Migrate with a reboot')
    await until('the source is superseded', async () => (await hq.vm('web')).state.startLock === 'superseded', PATIENT)
    const { items } = await get<{ items: { id: string; kind: string }[] }>(hq, '/tasks')
    await taskDone(
      hq.api,
      { taskId: items.find(({ kind }) => kind === 'vm.migrate-to-site')?.id ?? '' },
      PATIENT.deadlineMs,
    )
    await visitor.screenshot('migrated to site')
    expect(await noteOf(dr, id)).toBe('migrated')
    // Without a guest agent, that is left to the user.
    await hq.deleteVm(id)
    expect((await hq.poolFiles()).join()).not.toContain(config.disks[0]?.volumeId)
  })

  const linkOfDb = async (state: 'up' | 'down') => {
    const { id, config } = await dr.vm('db')
    const read = () => dr.virsh(`domif-getlink ${id} ${config.nics[0]?.mac}`)
    await until(`its link is ${state}`, async () => (await read()).endsWith(state), PATIENT)
  }

  it('disconnects a superseded VM that is still running, until a user allows it', async () => {
    const { id, config } = await dr.vm('db')
    await done(hq, '/standby-vms/db/actions/fail-over', { start: false, keepPoints: false })
    await linkOfDb('down')
    const adapter = `/api/v1/vms/${id}/nics/${config.nics[0]?.id}`
    const { body } = await dr.api.call('PATCH', adapter, { body: { connected: true }, headers: { 'if-match': '*' } })
    expect(body).toMatchObject({ message: expect.stringContaining('stay disconnected') })
    await using visitor = await administratorAt(dr.machine.url, TASK_MS)
    const { click } = controlsOf({ visitor })
    await visitor.page.goto(`/vms/${id}`)
    await click('Allow starts…')
    await visitor.page.getByRole('alertdialog').getByRole('textbox').fill('db')
    await click('Allow starts')
    await linkOfDb('up')
    await expect(hq.act('db', 'start')).rejects.toThrow('over to another site')
  })

  it('a user reverses the replication of a single VM', async () => {
    await using visitor = await administratorAt(dr.machine.url, TASK_MS)
    const { click } = controlsOf({ visitor })
    await visitor.page.goto(`/vms/${(await dr.vm('db')).id}`)
    await click('Reverse replication…')
    await confirmAndDiscard(visitor.page)
    await visitor.screenshot('vm reverse')
    await click('Reverse replication')
    const findTask = async () =>
      (await get<{ items: Task[] }>(dr, '/tasks')).items.find(({ kind }) => kind === 'vm.reverse-replication')?.id
    await taskDone(dr.api, { taskId: await until('the reversal has begun', findTask, PATIENT) }, PATIENT.deadlineMs)
    expect((await get<RecoveryPlan>(hq, PLAN)).state.vms).toMatchObject([{ name: 'db', status: 'ready' }])
  })

  it('a user undoes a failover, which discards what the new VM has written', async () => {
    // Each cycle leaves a recovery point.
    await writeNote(dr, 'db', 'written-at-dr')
    await done(dr, '/replications/db/actions/run')
    await done(hq, `${PLAN}/actions/fail-over`, { type: 'unplanned' })
    const kept = (await get<StandbyVm>(hq, '/standby-vms/db')).state
    expect(kept).toMatchObject({ status: 'paused', expiresAt: expect.any(String) })
    await linkOfDb('down')
    await writeNote(hq, 'db', 'by-mistake')
    const discard = async (dialog: Locator) => {
      await dialog.getByText('Discard the changes', { exact: true }).click()
      await dialog.getByRole('textbox').fill('shop')
    }
    await inPlanDialog('Undo failover…', 'Undo failover', discard, hq)
    await linkOfDb('up')
    expect(await running(hq)).toBe('')
    const { lastComparison } = (await get<Replication>(dr, '/replications/db')).state
    expect(lastComparison?.sentBytes).toBeLessThan(statSync(GUESTS.disk).size / 50)
  })

  it('disconnects the source of a replica that has outlived its replication', async () => {
    await dr.api.change('DELETE', '/api/v1/replications/db')
    await done(hq, `${PLAN}/actions/fail-over`, { type: 'unplanned' })
    await linkOfDb('down')
    expect(await noteOf(hq, 'db')).toBe('written-at-dr')
  })
})
