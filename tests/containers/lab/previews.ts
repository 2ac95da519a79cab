import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { openBrowser, Visitor } from '../../lib/browser.ts'
import { nameInWizard } from '../../lib/flows.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, HOST_NAME, PASSWORD, StageContext } from '../../system/context.ts'
import { expectDiagnosis } from '../../system/diagnosis.ts'
import { guestConsole } from '../../system/guest-console.ts'
import { guestImage } from '../../system/guest-images.ts'
import type { Machine } from '../../system/machine.ts'
import { BRAVO, type NfsExport, soon } from '../../system/three-hosts.ts'
import type { ContainerHosts } from './container-hosts.ts'

const virsh = async (machine: Machine, command: string) => (await machine.sh(`virsh -q ${command}`)).output.trim()

/** What previews promise, and what their remedies do, compared with libvirt on both hosts. */
export function previewsStage(hosts: ContainerHosts): void {
  let nfs: NfsExport | undefined
  let browser: Browser | undefined
  let visitor: Visitor
  let nas: Pool
  const context = new StageContext()
  const run = async (path: string, body = {}) =>
    await taskDone(hosts.api, await hosts.api.post(`/api/v1/${path}`, body))
  const button = (name: string | RegExp) => visitor.page.getByRole('button', { name, exact: true }).last()
  const click = async (...names: (string | RegExp)[]) => {
    for (const name of names) await button(name).click()
  }
  const plan = async () =>
    (await visitor.page.getByRole('list', { name: 'Plan', exact: true }).allInnerTexts()).join().replace(/\s+/g, ' ')
  const open = async (name: string, action: RegExp) => {
    await visitor.page.goto('/vms')
    await click(`Actions for ${name}`)
    await visitor.page.getByRole('menuitem', { name: action }).click()
  }
  const runningOnBravo = async () =>
    (await virsh(hosts.machineOf(BRAVO), 'list --state-running --name')).split('\n').sort()

  const startGuest = async (name: string, more = {}) => {
    const image = await guestImage(context, { name: 'guest', kind: 'disk', path: GUESTS.anyHardware })
    const disks = [{ sizeGiB: 1, imageId: image.id, bus: 'virtio' as const }]
    return await context.createVm({ name, hostId: HOST_NAME, disks, start: true, ...more })
  }

  beforeAll(async () => {
    Object.assign(context, { api: hosts.api, machine: hosts.first })
    const common = { hostId: HOST_NAME, memoryMiB: 64, firmware: 'bios', start: true }
    const nics = [{ networkId: 'nat' }]
    using _booted = await guestConsole(context, await startGuest('web', { nics }))
    await run('vms', { ...common, name: 'blank', nics })
    for (const name of ['db', 'files']) await run('vms', { ...common, name, disks: [{ sizeGiB: 1 }] })
    await run('vms/files/snapshots', { name: 'monday' })
    await hosts.bootAndJoin(BRAVO)
    nfs = await hosts.startNfs()
    await run('pools', { name: 'nas', source: nfs.source })
    const pool = () => hosts.named<Pool>('pools', 'nas')
    const isShared = async () => (await pool()).state.hosts?.filter(({ status }) => status === 'online').length === 2
    await until('both hosts use the pool', isShared, soon)
    nas = await pool()
    await run('vms/web/actions/move-disks', { poolId: nas.id })
    browser = await openBrowser()
    visitor = await Visitor.open(browser, hosts.first.url)
    await visitor.login(PASSWORD)
  })
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await visitor.screenshot(`preview ${task.name}`)
    expect(visitor.problems.splice(0)).toEqual([])
  })
  afterAll(async () => {
    await browser?.close()
    await nfs?.stop()
  })

  it('of a migration connects the VM to a network that both hosts have', async () => {
    await open('web', /^Migrate/)
    await click('Connect to uplink…', 'Connect')
    await expect.poll(plan).toBe(`1 VM is live migrated web (to ${BRAVO.name})`)
    await click('Migrate', 'Done')
    expect(await runningOnBravo()).toEqual(['web'])
  })

  it('of a migration knows when the guest has not released its adapter', async () => {
    await open('blank', /^Migrate/)
    await click('Connect to uplink…', 'Connect')
    await visitor.page.getByText('Its guest has not released a network adapter').first().waitFor()
    expect(await plan()).toMatch(/^1 VM is shut down/)
    await expect(run('vms/blank/actions/migrate', { live: true })).rejects.toThrow('has not released')
    await visitor.screenshot('preview of an adapter that is not released')
    await visitor.page.goto('about:blank')
    await run('vms/blank/actions/stop')
  })

  it('of high availability moves disks to the shared pool', async () => {
    await visitor.page.goto('/cluster?tab=availability')
    await visitor.page.getByRole('switch', { name: /^Restart virtual machines on other hosts/ }).click()
    await button('Enable for 1 of 3 VMs').waitFor()
    await click('Move disk to nas')
    await button('Enable for 2 of 3 VMs').waitFor()
    expect(await virsh(hosts.first, 'domblklist db')).toContain(nas.id)
  })

  it('of a disk move deletes the snapshot that prevents it', async () => {
    await open('files', /^Move (disks )?to another pool/)
    await visitor.page.getByRole('dialog').getByLabel('Pool').selectOption(nas.id)
    await click('Delete snapshot…', 'Delete')
    await expect.poll(plan).toMatch(/^1 disk with .* is moved to nas files$/)
    await click('Move', 'Done')
    expect(await virsh(hosts.first, 'domblklist files')).toContain(nas.id)
  })

  it('of a new VM names its host', async () => {
    const { page } = visitor
    await nameInWizard(page, 'new')
    await page.getByRole('radio', { name: /^No media/ }).check()
    const sentence = await page.getByText(/^Would run on \S+ now$/).textContent()
    await click('Create only')
    const machine = sentence?.includes(BRAVO.name) ? hosts.machineOf(BRAVO) : hosts.first
    await expect.poll(() => virsh(machine, 'list --inactive --name')).toContain('new')
  })

  it('opens from the remedies of a slow VM', async () => {
    const vm = await startGuest('slow')
    using serial = await guestConsole(context, vm)
    const load = (command: string) =>
      serial.command(
        `sh xargs kill </tmp/load; timeout 300 ${command} >/dev/null 2>&1 & echo $! >/tmp/load; echo loaded=$?`,
        /loaded=0/,
        GUEST_MS,
      )
    await visitor.page.goto(`/vms/${vm.id}`)

    // A throttle that the service does not know of stands in for slow storage.
    await context.virsh('blkdeviotune slow vda --live --total-iops-sec 5')
    await load('dd if=/dev/vda of=/dev/null bs=512 iflag=direct')
    await expectDiagnosis(context, vm, /^slow waits for disk 1/)
    await click('Move to another pool')
    await visitor.page.getByRole('dialog').getByLabel('Pool').selectOption(nas.id)
    await click('Move', 'Done')
    expect(await context.virsh('domblklist slow')).toContain(nas.id)

    await load('md5sum /dev/zero')
    const cpu = /\d+/.exec(await context.run('grep Cpus_allowed_list /proc/1/status'))?.[0]
    await context.run(`taskset --all-tasks --cpu-list --pid ${cpu} $(cat /run/libvirt/qemu/slow.pid)`)
    await context.run(`systemd-run --unit=rival -p RuntimeMaxSec=300 -p CPUAffinity=${cpu} md5sum /dev/zero`)
    await expectDiagnosis(context, vm, /^slow waits for CPU/)
    await click('Migrate to another host')
    await context.run('systemctl stop rival')
    await click('Migrate', 'Done')
    expect(await runningOnBravo()).toContain('slow')
    await run('vms/slow/actions/stop')
  })

  it('of a reboot leads to maintenance mode, which migrates a paused VM once it is resumed', async () => {
    await run('vms/db/actions/pause')
    await visitor.page.goto(`/hosts/${(await hosts.cluster()).hostId}`)
    await click('Reboot')
    await expect.poll(plan).toContain('2 VMs are shut down, and stay off db, files')
    await click('Migrate VMs first…')
    await button('Shut down 1 VM and enter maintenance mode').waitFor()
    await click('Resume')
    await expect.poll(plan).toContain('2 VMs are live migrated')
    await click(/enter maintenance mode$/i)
    await expect.poll(runningOnBravo).toEqual(['db', 'files', 'web'])
  })
}
