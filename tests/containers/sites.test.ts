import { createHash, randomBytes } from 'node:crypto'
import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import type { StandbyVm } from '../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import { isoWith } from '../../mgmt/src/testing/files.ts'
import type { ApiClient } from '../lib/api.ts'
import { openBrowser, Visitor } from '../lib/browser.ts'
import { navigate, screenInBrowser, stateInList } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { PASSWORD, StageContext } from '../system/context.ts'
import { BRAVO, BUSY_MS } from '../system/three-hosts.ts'
import { FIRST_ADDRESS } from './lab/container.ts'
import { bootSecondSite, untilConnected } from './lab/sites.ts'
import { onContainers } from './lab/suite.ts'

onContainers('two sites, one of which accepts no connections', { name: 'sites' }, hosts => {
  let browser: Browser
  let atHome: Visitor
  let branch: ApiClient

  const [home, away] = [new StageContext(), new StageContext()]

  const post = ({ api }: StageContext, path: string, body?: object) =>
    api.post<{ taskId: string }>(`/api/v1${path}`, body)
  const done = async (site: StageContext, path: string, body?: object) =>
    await taskDone(site.api, await post(site, path, body), BUSY_MS)
  const standbyAt = ({ api }: StageContext, name: string) => api.get<StandbyVm>(`/api/v1/standby-vms/${name}`)
  /** Fails if a read finds another pattern. */
  const onVolume = (site: StageContext, volumeId: string | undefined, command: string) =>
    site.run(
      `qemu-io ${command.startsWith('read') ? '-rU' : ''} -c '${command} 0 1M' $(find /srv/local -name '${volumeId}.qcow2')`,
    )
  const expectData = async (site: StageContext, name: string) =>
    await onVolume(site, (await site.vm(name)).config.disks[0]?.volumeId, 'read -P 0x11')
  const replicate = async (from: StageContext, name: string, siteId: string) => {
    await done(from, '/vms', { name, cpus: 1, memoryMiB: 128, firmware: 'bios', disks: [{ sizeGiB: 1 }], nics: [] })
    await onVolume(from, (await from.vm(name)).config.disks[0]?.volumeId, 'write -P 0x11')
    await post(from, '/replications', { name, vmId: name, siteId, intervalSeconds: 3600 })
    await done(from, `/replications/${name}/actions/run`)
  }
  /** As bad storage might. */
  const damageReplica = async (site: StageContext, name: string) => {
    const volumeId = (await standbyAt(site, name)).state.disks[0]?.volumeId
    await onVolume(site, volumeId, 'write -P 0')
    await expect(onVolume(site, volumeId, 'read -P 0x11')).rejects.toThrow()
  }
  const homeName = async () => (await branch.get<{ items: { name: string }[] }>('/api/v1/sites')).items[0]?.name ?? ''

  const logInAt = async (url: string) => {
    const visitor = await Visitor.open(browser, url)
    visitor.context.setDefaultTimeout(BUSY_MS / 2)
    await visitor.login(PASSWORD)
    await navigate(visitor.page, 'Cluster', 'Sites')
    return visitor
  }

  beforeAll(async () => {
    branch = await bootSecondSite(hosts)
    Object.assign(home, { machine: hosts.first, api: hosts.api })
    Object.assign(away, { machine: hosts.machineOf(BRAVO), api: branch })
    browser = await openBrowser()
    atHome = await logInAt(hosts.first.url)
  })
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await atHome.screenshot(`sites failed ${task.name}`)
    expect(atHome.problems.splice(0)).toEqual([])
  })
  afterAll(async () => await browser?.close())

  it('are paired in the browser, by the one that can connect', async () => {
    const inwards = hosts.api.post('/api/v1/sites', { address: BRAVO.address, code: 'none' }).catch(String)
    const { page } = atHome
    await page.getByRole('button', { name: 'Create pairing code' }).click()
    await page.getByRole('button', { name: 'Create code' }).click()
    const code = await page
      .getByRole('dialog')
      .getByText(/^\w{4,}(-\w{4,}){2,}$/)
      .textContent()
    await atHome.screenshot('sites code')

    const atBranch = await logInAt(branch.url)
    await atBranch.page.getByRole('button', { name: 'Pair with site' }).click()
    const dialog = atBranch.page.getByRole('dialog')
    await dialog.getByLabel('Address').fill(FIRST_ADDRESS)
    await dialog.getByLabel('Pairing code').fill(code ?? '')
    await dialog.getByLabel('Role of its users here').selectOption('administrator')
    await atBranch.screenshot('sites pair')
    await dialog.getByRole('button', { name: 'Pair', exact: true }).click()
    await atBranch.page.getByText('gives this site no role').waitFor()
    expect(atBranch.problems).toEqual([])
    await atBranch.close()

    await page.getByText('bravo has paired with this site').waitFor()
    await page.getByRole('button', { name: 'Done' }).click()
    await page.getByText('access there: administrator, replicas, failback').waitFor()
    expect(await inwards).toContain('timed out')
  })

  it('find a VM of the other site, start it, and show its console and its events', async () => {
    await taskDone(
      branch,
      await branch.post('/api/v1/vms', { name: 'till', cpus: 1, memoryMiB: 128, firmware: 'bios' }),
    )
    const { page } = atHome
    await page.getByLabel('Find a VM').fill('til')
    const found = page.getByRole('link', { name: 'till' })
    await found.waitFor()
    await atHome.screenshot('sites')
    expect(await atHome.accessibilityFindings()).toEqual([])
    await found.click()
    await page.getByText('You are working at the site bravo, as administrator.').waitFor()
    await page.getByRole('button', { name: 'Start', exact: true }).first().click()
    await page.getByRole('tab', { name: 'Console' }).click()
    await screenInBrowser(atHome, 'till', { colours: 2, deadlineMs: BUSY_MS })
    await atHome.screenshot('sites console')
    expect(page.url()).toMatch(/\/at\/bravo\/vms\/.*tab=console$/)
    const { items } = await branch.get<{ items: { action: string; who: string }[] }>('/api/v1/audit')
    expect(items.find(({ action }) => action === 'vm.start')?.who).toMatch(/^admin@/)

    await navigate(page, 'Virtual machines')
    await stateInList(page, 'till', 'Running')
    await branch.post('/api/v1/vms/till/actions/pause')
    await stateInList(page, 'till', 'Paused')
  })

  it('upload an image to the other site, and download it', async () => {
    const buffer = Buffer.concat([isoWith({ label: 'TOOLS' }), randomBytes(2 * 1024 ** 2)])
    const { page } = atHome
    await navigate(page, 'Storage', 'Images')
    const chooser = page.waitForEvent('filechooser')
    await page.getByRole('button', { name: 'Upload image' }).first().click()
    await (await chooser).setFiles({ name: 'tools.iso', mimeType: 'application/octet-stream', buffer })
    await page.getByRole('dialog').getByLabel('Name').fill('tools')
    await page.getByRole('dialog').getByRole('button', { name: 'Upload' }).click()
    await page.getByText(/^Ready, /).waitFor()
    const { bytes } = await hosts.api.call('GET', '/api/v1/sites/bravo/api/images/tools/content')
    const hashOf = (data: Buffer) => createHash('sha256').update(data).digest('hex')
    expect(hashOf(bytes)).toBe(hashOf(buffer))
    expect(await hosts.list('images')).toEqual([])
  })

  it('switch back, log in at home for an address of the other site, and reconnect after a restart', async () => {
    const { page, context } = atHome
    await page.getByLabel('Current site').selectOption('Home site')
    await page.waitForURL(({ pathname }) => pathname === '/images')
    await page.goto('about:blank')
    expect(await hosts.first.sh('systemctl restart limiquantixd', BUSY_MS)).toMatchObject({ code: 0 })
    await hosts.logIn()
    home.api = hosts.api
    await untilConnected('bravo', hosts.api)

    await context.clearCookies()
    await page.goto('/at/bravo/vms', { waitUntil: 'commit' })
    await page.getByLabel('Password').fill(PASSWORD)
    await page.getByRole('button', { name: 'Log in' }).click()
    await stateInList(page, 'till', 'Paused')
  })

  it('migrate a VM whose replica is damaged with its true data, and keep its source', async () => {
    await replicate(home, 'archive', 'bravo')
    await damageReplica(away, 'archive')
    await done(home, '/vms/archive/actions/migrate-to-site', { siteId: 'bravo' })
    await expectData(away, 'archive')
    await expectData(home, 'archive')
    expect((await home.vm('archive')).state.startLock).toBe('superseded')
  })

  it('keep a replica that its source deletes, and use it for the next replication', async () => {
    const siteId = await homeName()
    await replicate(away, 'ledger', siteId)
    await post(home, '/recovery-plans', { name: 'books', groups: [{ standbyVmIds: ['ledger'] }] })
    await branch.change('DELETE', '/api/v1/replications/ledger')
    const { id, state } = await standbyAt(home, 'ledger')
    await onVolume(home, state.disks[0]?.volumeId, 'read -P 0x11')
    const { page } = atHome
    await page.goto('/backups?tab=standby')
    await page.getByText('Abandoned', { exact: true }).waitFor()
    await atHome.screenshot('standby abandoned')
    await page.getByRole('button', { name: 'Actions for ledger' }).click()
    await page.getByRole('menuitem', { name: 'Edit…' }).click()
    await page.getByLabel('Keep when abandoned').fill('')
    await atHome.screenshot('standby limits')
    await page.getByRole('button', { name: 'Save' }).click()
    await page.getByText('It stays until you delete it.').waitFor()

    await post(away, '/replications', { name: 'ledger', vmId: 'ledger', siteId, intervalSeconds: 3600 })
    await done(away, '/replications/ledger/actions/run')
    expect(await standbyAt(home, 'ledger')).toMatchObject({ id, state: { status: 'ready', disks: state.disks } })
    expect(await branch.get('/api/v1/replications/ledger')).toMatchObject({
      state: { lastComparison: { sentBytes: 0 } },
    })
  })

  it('change what is granted, and keep no connection after the removal', async () => {
    const { page } = atHome
    const connections = async () => (await hosts.first.sh(`ss -Htn state established dst ${BRAVO.address}`)).output
    expect(await connections()).toContain(':443')
    await navigate(page, 'Cluster', 'Sites')
    await page.getByRole('button', { name: 'Edit bravo' }).click()
    await page.getByLabel('Role of its users here').selectOption('viewer')
    await page.getByRole('button', { name: 'Save' }).click()
    await page.getByText('Its access here: viewer, replicas, failback.').waitFor()
    await page.getByRole('button', { name: 'Remove bravo' }).click()
    await page.getByText('Recovery plans: books').waitFor()
    await atHome.screenshot('sites remove')
    await page.getByRole('alertdialog').getByRole('button', { name: 'Remove' }).click()
    await page.getByText('No other sites yet').waitFor()
    await expect.poll(connections).not.toContain(':443')
    await page.goto('/at/bravo')
    await page.getByRole('heading', { name: 'bravo cannot be opened' }).waitFor()
  })

  it('pair again, and continue as the former sites, in the dialog or afterwards', async () => {
    const formerSite = await homeName()
    await branch.change('DELETE', `/api/v1/sites/${formerSite}`)
    const { page } = atHome
    await page.goto('/sites')
    await page.getByRole('button', { name: 'Create pairing code' }).click()
    await page.getByLabel('Continue as').selectOption('The former site bravo')
    await atHome.screenshot('sites continue')
    await page.getByRole('button', { name: 'Create code' }).click()
    const code = await page
      .getByRole('dialog')
      .getByText(/^\w{4,}(-\w{4,}){2,}$/)
      .textContent()
    await post(away, '/sites', { address: FIRST_ADDRESS, code, accepts: { replicas: { poolIds: ['local'] } } })
    await page.getByRole('button', { name: 'Done' }).click()

    const atBranch = await logInAt(branch.url)
    await atBranch.page.getByRole('button', { name: 'Continue as former site…' }).click()
    await atBranch.page.getByText('Replications: ledger').waitFor()
    await atBranch.screenshot('sites continue afterwards')
    await atBranch.page.getByRole('alertdialog').getByRole('button', { name: 'Continue' }).click()
    await expect.poll(() => branch.get('/api/v1/former-sites'), { timeout: BUSY_MS }).toEqual({ items: [] })
    await untilConnected(formerSite, branch)
    await untilConnected('bravo', hosts.api)
    await atBranch.close()
    await done(away, '/replications/ledger/actions/run')
  })

  it('fail over a damaged replica and back without a role, and overwrite a disk only when a user confirms', async () => {
    const plan = (verb: string) => `/recovery-plans/books/actions/${verb}`
    await damageReplica(home, 'ledger')
    await done(home, plan('fail-over'), { type: 'planned' })
    await expectData(home, 'ledger')
    await expect(done(home, plan('reverse'), {})).rejects.toThrow('No guest agent responds')
    await done(home, plan('reverse'), { confirmed: true })
    // It has nothing to boot, and so ignores the power button.
    await home.act('ledger', 'stop')
    await done(away, plan('fail-over'), { type: 'planned' })
    await expectData(away, 'ledger')
  })
})
