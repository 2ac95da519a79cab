import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { HostDisk } from '../../../mgmt/src/storage/disks/disk.schema.ts'
import type { HostIscsi, IscsiTarget } from '../../../mgmt/src/storage/iscsi/iscsi.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { ConsoleClient } from '../../lib/console.ts'
import { IscsiServer, NfsServer } from '../../lib/storage-servers.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, PASSWORD, type StageContext, TASK_MS } from '../context.ts'
import { blankDisk } from '../disks.ts'
import { guestConsole } from '../guest-console.ts'
import { rebooted, requestReboot } from '../host-reboot.ts'
import { freePorts, machineDirectory } from '../machine.ts'
import { isJoinedIscsiDisk } from '../pool-requests.ts'

/** The computer that the tests run on, as a machine sees it in QEMU's own network. */
const HERE = '10.0.2.2'
const TARGET = { name: 'iqn.2026-12.example:disks', serial: 'ISCSI-1', user: 'host1', password: 'secret-of-host1' }
const SUM = /\b([0-9a-f]{64})\b/
/** The manual promises ten seconds until the page says so; a browser and a host that are emulated need some of their own. */
const NOTICED_MS = 10_000
/** A call that waits for a server takes at least as long as its first timeout. */
const CALL_MS = 4_000

/** Storage of other computers, which are unplugged while a guest writes to it. */
export function networkStorageStage(context: StageContext): void {
  describe('storage in the network', () => {
    let nfs: NfsServer
    /** One disk, behind two portals. */
    let portals: IscsiServer[]
    let exported: string
    let ports: [number, number]
    const iscsiPorts: number[] = []
    let vm: Vm
    let volumeId: string
    let written: string | undefined
    let serial: ConsoleClient
    const done = async (accepted: Promise<{ taskId: string }>) => await taskDone(context.api, await accepted, TASK_MS)
    const pool = async (name: string) => {
      const { items } = await context.api.get<{ items: Pool[] }>('/api/v1/pools')
      const found = items.find(each => each.name === name)
      if (found === undefined) throw new Error(`there is no pool "${name}"`)
      return found
    }
    const create = async (name: string, source: object) => {
      await done(context.api.post('/api/v1/pools', { name, source }))
      // Nothing about its problem: the disk that the servers use may be nearly full.
      expect((await pool(name)).state.status).toBe('online')
    }
    const remove = async (name: string) =>
      await done(context.api.change<{ taskId: string }>('DELETE', `/api/v1/pools/${(await pool(name)).id}`))
    const sum = async () => {
      const [, found] = await serial.command('sh echo 3 >/proc/sys/vm/drop_caches; sha256sum </dev/vda', SUM, TASK_MS)
      return found
    }
    /** Moves the volume while its guest runs, which finds the same on it. */
    const moveTo = async (name: string) => {
      const { id: poolId } = await pool(name)
      await done(context.api.post(`/api/v1/volumes/${volumeId}/actions/move`, { poolId }))
      expect(await context.virsh(`domstate ${vm.id}`)).toBe('running')
      expect(await sum()).toBe(written)
    }
    const badgeOf = (name: string, state: 'Online' | 'Offline') =>
      // The row also names the state on each host.
      context.visitor.page
        .getByRole('row', { name })
        .getByText(state === 'Offline' ? state : /^(Online|Filling up)$/)
        .first()

    beforeAll(async () => {
      const directory = await machineDirectory('network-storage')
      exported = join(directory, 'vms')
      ports = await freePorts()
      nfs = await NfsServer.start(directory, ports[0])
      iscsiPorts.push(ports[1], (await freePorts())[0])
      const disk = await blankDisk(directory, 2048)
      portals = await Promise.all(
        iscsiPorts.map(async (port, index) => {
          const own = join(directory, `portal-${index}`)
          mkdirSync(own, { recursive: true })
          return await IscsiServer.start(own, port, disk, TARGET)
        }),
      )
      const body = { name: 'on-the-network', sizeBytes: 16 * 2 ** 20 }
      const made = await context.api.post<{ taskId: string; resourceId: string }>('/api/v1/volumes', body)
      await taskDone(context.api, made, TASK_MS)
      volumeId = made.resourceId
      const { id: cdromImageId } = await context.image('guest-iso')
      vm = await context.createVm({ name: 'network', memoryMiB: 128, cdromImageId })
      await done(context.api.post(`/api/v1/vms/${vm.id}/disks`, { volumeId, bus: 'virtio' }))
      await context.act(vm.id, 'start')
      serial = await guestConsole(context, vm)
      const fill = 'sh dd if=/dev/urandom of=/dev/vda bs=1M count=16 conv=fsync; echo filled'
      await serial.command(fill, /\nfilled/, TASK_MS)
      written = await sum()
    }, 900_000)
    afterAll(async () => {
      serial?.close()
      await nfs?.stop()
      for (const portal of portals ?? []) await portal.stop()
    })

    it('takes the disk of a running guest from the host to an NFS server', async () => {
      await create('nas', { type: 'nfs', server: `${HERE}:${ports[0]}`, path: '/vms' })
      await moveTo('nas')
      expect(readdirSync(join(exported, 'volumes')).join()).toContain(volumeId)
    }, 600_000)

    it('is offline within ten seconds when its server hangs, and keeps nothing else waiting', async () => {
      await context.visitor.page.goto('/pools')
      await badgeOf('nas', 'Online').waitFor()
      nfs.hang()
      const since = performance.now()
      const seen = badgeOf('nas', 'Offline')
        .waitFor({ timeout: 60_000 })
        .then(() => performance.now() - since)
      let slowest = { ms: 0, path: '' }
      let isSeen = false
      const watched = seen.finally(() => {
        isSeen = true
      })
      // Until then, and while it is known.
      for (let rounds = 0; !isSeen || rounds < 3; rounds++) {
        for (const path of ['vms', 'pools', 'volumes', 'hosts']) {
          const asked = performance.now()
          await context.api.get(`/api/v1/${path}`)
          const ms = performance.now() - asked
          if (ms > slowest.ms) slowest = { ms, path }
        }
      }
      const noticed = await watched
      console.log(
        `offline after ${Math.round(noticed)} ms, slowest call ${Math.round(slowest.ms)} ms (${slowest.path})`,
      )
      expect(noticed).toBeLessThan(NOTICED_MS)
      expect(slowest.ms).toBeLessThan(CALL_MS)
    }, 300_000)

    it('is online again with its server, and the guest goes on with what it had', async () => {
      nfs.resume()
      await badgeOf('nas', 'Online').waitFor({ timeout: 60_000 })
      expect(await sum()).toBe(written)
      await nfs.stop()
      await badgeOf('nas', 'Offline').waitFor({ timeout: 60_000 })
      nfs = await NfsServer.start(join(exported, '..'), ports[0])
      await badgeOf('nas', 'Online').waitFor({ timeout: 120_000 })
      expect(await sum()).toBe(written)
    }, 600_000)

    it('gives the disk to a target by iSCSI, which comes back too', async () => {
      const { items: hosts } = await context.api.get<{ items: { id: string }[] }>('/api/v1/hosts')
      const host = `/api/v1/hosts/${hosts[0]?.id}`
      const addresses = iscsiPorts.map(port => `${HERE}:${port}`)
      const chap = { user: TARGET.user, password: TARGET.password }
      await done(context.api.post(`${host}/iscsi/targets`, { target: TARGET.name, portals: addresses, chap }))
      const find = async () =>
        (await context.api.get<{ items: HostDisk[] }>(`${host}/disks`)).items.find(isJoinedIscsiDisk)
      const disk = await until('the disk of the target is there', find, { deadlineMs: 60_000 })
      await create('san', { type: 'lvm-thin', disks: [disk.id] })
      await moveTo('san')

      const target = async () => (await context.api.get<HostIscsi>(`${host}/iscsi`)).targets[0]
      const becomes = async (state: IscsiTarget['state']) =>
        await until(`the target is ${state}`, async () => (await target())?.state === state, { deadlineMs: 120_000 })
      // The disk stays available while one portal responds.
      portals[0]?.hang()
      await becomes('degraded')
      expect(await sum()).toBe(written)
      portals[1]?.hang()
      await becomes('disconnected')
      for (const portal of portals) portal.resume()
      await becomes('connected')
      expect(await sum()).toBe(written)
    }, 900_000)

    it('is there again after a reboot of the host, and so is the VM, with what its guest wrote', async () => {
      await context.api.change('PATCH', `/api/v1/vms/${vm.id}`, { autostart: true })
      await context.visitor.page.goto('about:blank')
      serial.close()
      await rebooted(context, await requestReboot(context))
      await context.api.login(PASSWORD)
      const isOnline = async (name: string) => (await pool(name)).state.status === 'online'
      for (const name of ['nas', 'san'])
        await until(`the pool "${name}" is online`, () => isOnline(name), { deadlineMs: 120_000 })
      await context.expectPower(vm, 'running', GUEST_MS)
      serial = await guestConsole(context, vm)
      expect(await sum()).toBe(written)
    }, 1_200_000)

    it('gives it back to the host, and is removed', async () => {
      await moveTo('local')
      await context.act(vm.id, 'stop')
      await context.deleteVmAndVolumes(vm.id)
      for (const name of ['nas', 'san']) await remove(name)
      expect(existsSync(join(exported, 'volumes'))).toBe(false)
      const { items: hosts } = await context.api.get<{ items: { id: string }[] }>('/api/v1/hosts')
      const iscsiOf = `/api/v1/hosts/${hosts[0]?.id}/iscsi`
      const { targets } = await context.api.get<HostIscsi>(iscsiOf)
      await done(
        context.api.call<{ taskId: string }>('DELETE', `${iscsiOf}/targets/${targets[0]?.id}`).then(({ body }) => body),
      )
    }, 600_000)
  })
}
