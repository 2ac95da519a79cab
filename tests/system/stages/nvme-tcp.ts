import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Alert } from '../../../mgmt/src/model/alerts/alert.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { HostDisk } from '../../../mgmt/src/storage/disks/disk.schema.ts'
import type { HostNvme } from '../../../mgmt/src/storage/nvme/nvme.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { ConsoleClient } from '../../lib/console.ts'
import { taskDone } from '../../lib/tasks.ts'
import { GUEST_MS, PASSWORD, type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { rebooted, requestReboot } from '../host-reboot.ts'
import { NAMESPACE_UUID, NQN, nvmeTarget, PORTALS } from '../nvme-target.ts'

const FLASH = '/api/v1/nvme-subsystems/flash'
const DISK = `nvme-uuid.${NAMESPACE_UUID}`
const SUM = /\b([0-9a-f]{64})\b/
const SOON = { timeout: TASK_MS, interval: 2_000 }

/** A guest on an NVMe/TCP namespace, whose paths fail. */
export function nvmeTcpStage(context: StageContext): void {
  describe('NVMe over TCP', () => {
    const target = nvmeTarget(context)
    let host: string
    let vm: Vm
    let serial: ConsoleClient
    let written: string | undefined
    const list = async <T>(path: string) => (await context.api.get<{ items: T[] }>(`/api/v1${path}`)).items
    const done = async (accepted: Promise<{ taskId: string }>) => await taskDone(context.api, await accepted, TASK_MS)
    const nvme = () => context.api.get<HostNvme>(`/api/v1${host}/nvme`)
    const becomes = (status: string, more = {}) =>
      expect.poll(async () => (await nvme()).subsystems[0], SOON).toMatchObject({ status, ...more })
    const discover = (address: string) => context.api.post(`/api/v1${host}/nvme/actions/discover`, { address })
    const pool = () => context.api.get<Pool>('/api/v1/pools/fast')
    const controllers = () => context.run('ls /sys/class/nvme | wc -l')
    const read = async () =>
      (
        await serial.command('sh echo 3 >/proc/sys/vm/drop_caches; head -c 1048576 /dev/vda | sha256sum', SUM, TASK_MS)
      )[1]
    const write = async () => {
      const command =
        'sh head -c 1048576 /dev/urandom >/data; dd if=/data of=/dev/vda bs=1M conv=fsync && sha256sum /data'
      written = (await serial.command(command, SUM, TASK_MS))[1]
    }

    beforeAll(async () => {
      host = `/hosts/${(await list<{ id: string }>('/hosts'))[0]?.id}`
      await target.start()
    })
    afterAll(() => serial?.close())

    it('says why a host cannot connect', async () => {
      await expect(discover(`${PORTALS[0]}:4421`)).rejects.toThrow('is not responding')
      expect(await discover(PORTALS[0])).toEqual({ items: [] })
      await context.api.post('/api/v1/nvme-subsystems', { name: 'flash', nqn: NQN, portals: [PORTALS[0]] })
      await becomes('disconnected', { problem: expect.stringContaining('rejected this host') })
      await context.api.change('DELETE', FLASH)
    })

    it('is discovered and added in the browser, and has one disk for two paths', async () => {
      await target.allow((await nvme()).hostNqn)
      const { page } = context.visitor
      await page.goto(`${host}?tab=disks`)
      await page.getByRole('button', { name: 'Add subsystem…' }).click()
      await page.getByLabel('Storage system').fill(PORTALS[0])
      await page.getByRole('button', { name: 'Discover' }).click()
      expect(await page.getByLabel('Portals').inputValue()).toBe(`${PORTALS[0]}:4420`)
      await page.getByLabel('Portals').fill(PORTALS.join(', '))
      await page.getByRole('button', { name: 'Add', exact: true }).click()
      await page.getByRole('row', { name: NQN }).getByText('Connected', { exact: true }).waitFor()
      await page.goto('about:blank')
      expect(await controllers()).toBe('2')
      const remote = async () => (await list<HostDisk>(`${host}/disks`)).filter(disk => disk.transport === 'nvme-tcp')
      await expect.poll(remote, SOON).toMatchObject([{ id: DISK }])
    })

    it('holds a shared disk pool with a guest, and cannot be removed then', async () => {
      await done(context.api.post('/api/v1/pools', { name: 'fast', source: { type: 'shared-disk', disk: DISK } }))
      await expect(context.api.change('DELETE', FLASH)).rejects.toThrow('Remove its pools first')
      await done(context.api.post('/api/v1/volumes', { name: 'data', poolId: 'fast', sizeBytes: 16 * 2 ** 20 }))
      const { id: cdromImageId } = await context.image('guest-iso')
      vm = await context.createVm({ name: 'writer', memoryMiB: 128, cdromImageId, autostart: true })
      await done(context.api.post(`/api/v1/vms/${vm.id}/disks`, { volumeId: 'data', bus: 'virtio' }))
      await context.act(vm.id, 'start')
      serial = await guestConsole(context, vm)
      await write()
      expect(await read()).toBe(written)
    })

    it('grows with its namespace', async () => {
      await target.grow('3G')
      await expect.poll(async () => (await pool()).state.capacityBytes, SOON).toBeGreaterThan(2 * 2 ** 30)
    })

    it('continues on one path, with an alert', async () => {
      await target.unplug(PORTALS[0])
      await write()
      await becomes('degraded')
      expect(await read()).toBe(written)
      const alerts = async () => (await list<Alert>('/alerts?present=true')).map(({ title }) => title).join()
      await expect.poll(alerts, SOON).toContain('is missing a path to flash')
    })

    it('holds a write while all paths are down', async () => {
      await target.unplug(PORTALS[1])
      const outage = async () => {
        await becomes('disconnected')
        await expect.poll(async () => (await pool()).state.status, SOON).toBe('offline')
      }
      await Promise.all([write(), outage().finally(target.plugIn)])
      await becomes('connected')
      expect(await read()).toBe(written)
    })

    it('drops a portal while the guest runs', async () => {
      await context.api.change('PATCH', FLASH, { portals: [PORTALS[1]] })
      await expect.poll(controllers, SOON).toBe('1')
      expect(await read()).toBe(written)
    })

    it('reconnects after a reboot, when the storage system starts later than the host', async () => {
      serial.close()
      await rebooted(context, await requestReboot(context))
      await context.api.login(PASSWORD)
      await target.start()
      await target.allow((await nvme()).hostNqn)
      await becomes('connected')
      await context.expectPower(vm, 'running', GUEST_MS)
      serial = await guestConsole(context, vm)
      expect(await read()).toBe(written)
    }, 1_200_000)

    it('is disconnected after its pool was removed', async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
      for (const { id } of await list<{ id: string }>('/volumes'))
        await done(context.api.change('DELETE', `/api/v1/volumes/${id}`))
      await done(context.api.change('DELETE', '/api/v1/pools/fast'))
      await context.api.change('DELETE', FLASH)
      await expect.poll(controllers, SOON).toBe('0')
    })
  })
}
