import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { searchInBrowser } from '../../lib/flows.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { administratorAt } from '../administrator.ts'
import { HOST_NAME, StageContext } from '../context.ts'
import { BRAVO, BUSY_MS, type ThreeHosts } from '../three-hosts.ts'

const tileOn = (page: Page, host: string) =>
  page.getByRole('region', { name: `Host ${host}` }).getByRole('link', { name: /^tied:/ })

/** The map, the timeline and the tree all show the migration. */
async function findOnBravo(page: Page): Promise<void> {
  await tileOn(page, BRAVO.name).click({ button: 'right' })
  await page.getByRole('menuitem', { name: 'Take snapshot…' }).waitFor()
  await page.goto('/timeline')
  await page
    .getByRole('row', { name: /admin .*migrated tied.*Succeeded/ })
    .first()
    .waitFor()
  await page.goto('/vms?tree=host')
  const tree = page.getByRole('navigation', { name: 'Inventory' })
  await tree.getByRole('button', { name: `Virtual machines of ${BRAVO.name}` }).click()
  await tree.getByRole('link', { name: 'tied' }).click()
  await page.getByRole('list', { name: 'Path of disk 1' }).getByRole('link').nth(1).click()
  await page.getByRole('heading', { name: 'Capacity' }).waitFor()
}

async function confirmMigration(page: Page): Promise<void> {
  for (const name of ['Migrate', 'Done'])
    await page.getByRole('dialog').getByRole('button', { name, exact: true }).click({ timeout: BUSY_MS })
}

/** Adds a column of the other host's figures, and migrates the VM back by dragging it in the tree. */
async function dragBack(page: Page): Promise<void> {
  await page.goto('/vms?tree=host')
  await page.getByRole('button', { name: 'Columns' }).click()
  await page.getByRole('menuitemcheckbox', { name: 'Disk IOPS' }).click()
  await page.keyboard.press('Escape')
  await page.getByRole('row', { name: /tied .*[\d.]+\/s/ }).waitFor({ timeout: BUSY_MS })
  const tree = page.getByRole('navigation', { name: 'Inventory' })
  const branch = tree.getByRole('button', { name: `Virtual machines of ${BRAVO.name}` })
  if ((await branch.getAttribute('aria-expanded')) !== 'true') await branch.click()
  await tree.getByRole('link', { name: 'tied' }).dragTo(tree.getByRole('link', { name: HOST_NAME, exact: true }))
  await confirmMigration(page)
}

async function dragOnMap(page: Page): Promise<void> {
  const host = (name: string) => page.getByRole('region', { name: `Host ${name}` })
  await page.goto('/')
  await tileOn(page, HOST_NAME).hover()
  await page.getByRole('region', { name: 'Details of tied' }).waitFor()
  await tileOn(page, HOST_NAME).hover()
  await page.mouse.down()
  await host(HOST_NAME).getByRole('heading').hover()
  // The target only exists during the drag.
  await host(BRAVO.name).locator('.border-accent').hover()
  await host(BRAVO.name).getByText(`Migrate tied to ${BRAVO.name}`).waitFor()
  await page.mouse.up()
  await confirmMigration(page)
}

/** A user removes the obstacles of a migration in its dialog. Leaves only an image. */
export function migrationObstaclesStage(hosts: ThreeHosts): void {
  it('migrates a VM with a memory snapshot after the remedy in its preview has ejected an ISO', async () => {
    const context = new StageContext()
    context.machine = hosts.first
    context.api = hosts.api
    context.taskMs = BUSY_MS
    const { id: hostId } = await hosts.named<Host>('hosts', HOST_NAME)
    const { id: cdromImageId } = await uploadImage(hosts.api, { name: 'rescue', kind: 'iso', path: GUESTS.iso })
    const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const }]
    const vm = await context.createVm({ name: 'tied', hostId, memoryMiB: 128, cdromImageId, disks, start: true })
    const path = `/api/v1/vms/${vm.id}`
    await taskDone(hosts.api, await hosts.api.post(`${path}/snapshots`, { name: 'warm', memory: true }), BUSY_MS)

    await using visitor = await administratorAt(hosts.first.url)
    const { page } = visitor
    const click = (name: string) => page.getByRole('button', { name, exact: true }).click({ timeout: BUSY_MS })
    await tileOn(page, HOST_NAME).waitFor()
    await searchInBrowser(page, `migrate tied to ${BRAVO.name}`)
    await page.getByRole('option', { name: `Migrate tied to ${BRAVO.name}`, exact: true }).click()
    await click('Eject ISO')
    await page.getByRole('list', { name: 'Obstacles' }).waitFor({ state: 'detached' })
    await page.getByRole('dialog').getByRole('button', { name: 'Migrate', exact: true }).click()
    await click('Done')

    const bravo = hosts.machineOf(BRAVO)
    expect((await bravo.sh(`virsh -q domstate ${vm.id}`)).output.trim()).toBe('running')
    expect((await bravo.sh(`virsh -q domblklist ${vm.id} --details`)).output).toMatch(/cdrom\s+\w+\s+-/)
    expect((await hosts.api.get<Vm>(path)).state).toMatchObject({ hostName: BRAVO.name })
    const tasks = await hosts.list<Task>(`tasks?target=${vm.id}&status=succeeded`)
    const migration = tasks.find(({ kind }) => kind === 'vm.migrate') ?? expect.fail('no migration has succeeded')
    const { log } = await taskDone(hosts.api, { taskId: migration.id })
    expect(log.map(({ message }) => message).join('\n')).toContain('Live migrating')
    await findOnBravo(page)
    if (process.env.FULL === '1') {
      await dragBack(page)
      await context.expectPower(vm, 'running')
      await dragOnMap(page)
      expect((await bravo.sh(`virsh -q domstate ${vm.id}`)).output.trim()).toBe('running')
    }
    await context.act(vm.id, 'stop')
    await taskDone(hosts.api, await hosts.api.change('DELETE', `${path}?deleteVolumes=true`), BUSY_MS)
  })
}
