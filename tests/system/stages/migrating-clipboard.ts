import { expect, it, onTestFailed } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { openBrowser, Visitor } from '../../lib/browser.ts'
import { screenInBrowser } from '../../lib/flows.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, HOST_NAME, PASSWORD, StageContext } from '../context.ts'
import { untilSettled } from '../migration.ts'
import { probesOf } from '../probes.ts'
import { BRAVO, BUSY_MS, type ThreeHosts } from '../three-hosts.ts'

const often = { deadlineMs: 120_000, everyMs: 300 }

const inGuest = (context: StageContext, vm: Vm, command: string) => probesOf(context).inGuest({ vm }, command)
const session = (context: StageContext, vm: Vm, command: string) =>
  inGuest(context, vm, `chroot /desktop /session ${command}`)

/** Each attempt copies a new text, because one that was copied before the agent connected is not sent later. */
async function copyBothWays(context: StageContext, vm: Vm, label: string): Promise<void> {
  const { page } = context.visitor
  await page.goto(`/vms/${vm.id}?tab=console`)
  await screenInBrowser(context.visitor, vm.name, { colours: 2, deadlineMs: GUEST_MS })
  let attempt = 0
  const fromGuest = async () => {
    await session(context, vm, `copy guest-${label}-${attempt++}`)
    return (await page.evaluate<string>('navigator.clipboard.readText()')).startsWith(`guest-${label}`)
  }
  await until(`the browser has the guest's text (${label})`, fromGuest, often)
  const toGuest = async () => {
    await page.evaluate(`navigator.clipboard.writeText('browser-${label}-${attempt++}')`)
    await page.getByRole('button', { name: 'Type text into the VM' }).focus()
    await page.getByRole('img', { name: `Screen of ${vm.name}` }).click()
    return (await session(context, vm, 'paste')).includes(`browser-${label}`)
  }
  await until(`the guest has the browser's text (${label})`, toGuest, often)
}

/** With Debian's spice-vdagent, on whose reconnection this depends. Leaves only images. */
export function migratingClipboardStage(hosts: ThreeHosts): void {
  it('keeps a shared clipboard through a live migration, and restores it after a cancelled one', async () => {
    const { api } = hosts
    const context = new StageContext()
    context.machine = hosts.first
    context.api = api
    const { id: hostId } = await hosts.named<Host>('hosts', HOST_NAME)
    const diskOf = async (name: string, path: string) => {
      const { id: imageId } = await uploadImage(api, { name, kind: 'disk', path })
      return { sizeGiB: 1, imageId, bus: 'virtio' as const }
    }
    const disks = [await diskOf('desktop-boot', GUESTS.disk), await diskOf('desktop', GUESTS.desktop)]
    const vm = await context.createVm({ name: 'desk', hostId, clipboard: true, disks, start: true })
    const bravo = await hosts.named<Host>('hosts', BRAVO.name)
    const pools = await hosts.list<Pool>('pools')
    const poolId = pools.find(({ config }) => config.hostId === bravo.id && !config.shared)?.id
    const migrate = (more = {}) =>
      api.post<{ taskId: string }>(`/api/v1/vms/${vm.id}/actions/migrate`, { live: true, poolId, ...more })

    await using browser = await openBrowser()
    context.visitor = await Visitor.open(browser, hosts.first.url)
    await context.visitor.context.grantPermissions(['clipboard-read', 'clipboard-write'])
    await context.visitor.login(PASSWORD)
    expect(await inGuest(context, vm, 'mkdir /desktop && mount /dev/vdb /desktop')).toBe('')
    expect(await session(context, vm, 'boot')).toBe('')
    onTestFailed(async () => console.log(await inGuest(context, vm, 'cat /desktop/tmp/log')))
    await session(context, vm, 'login')
    await copyBothWays(context, vm, 'before')

    const isOnBravo = async (state: string) =>
      (await hosts.machineOf(BRAVO).sh(`virsh -q domstate ${vm.id}`)).output.trim() === state
    const { taskId } = await migrate({ bandwidthMiBPerSecond: 1 })
    await until('the migration is under way', () => isOnBravo('paused'), often)
    await api.post(`/api/v1/tasks/${taskId}/actions/cancel`)
    const { status, log } = await taskEnd(api, taskId, BUSY_MS)
    expect(status).toBe('cancelled')
    expect(log.map(({ message }) => message).join('\n')).toContain('log out of the guest and back in')
    await session(context, vm, 'logout')
    await session(context, vm, 'login')
    await copyBothWays(context, vm, 'cancelled')

    const migration = await migrate()
    await taskDone(api, migration, BUSY_MS)
    await untilSettled(api, vm, migration)
    expect(await isOnBravo('running')).toBe(true)
    await copyBothWays(context, vm, 'migrated')

    await context.act(vm.id, 'stop')
    await taskDone(api, await api.change('DELETE', `/api/v1/vms/${vm.id}?deleteVolumes=true`), BUSY_MS)
  }, 900_000)
}
