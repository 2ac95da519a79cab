import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { HostDisk } from '../../../mgmt/src/host/disks/disk.schema.ts'
import type { ClusterIscsi } from '../../../mgmt/src/host/iscsi/iscsi.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { Vm } from '../../../mgmt/src/vms/vm.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { IscsiServer } from '../../lib/storage-servers.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, StageContext } from '../context.ts'
import { blankDisk } from '../disks.ts'
import { guestConsole } from '../guest-console.ts'
import type { Machine } from '../machine.ts'
import { freePorts, machineDirectory } from '../machine.ts'
import { isJoinedIscsiDisk } from '../pool-requests.ts'
import { BRAVO, BUSY_MS, soon, type ThreeHosts } from '../three-hosts.ts'

/** The computer that the tests run on, as the machines see it in QEMU's own network. */
const HERE = '10.0.2.2'
const TARGET = { name: 'iqn.2026-12.example:shared', serial: 'SHARED-1', user: 'cluster', password: 'secret-of-all' }
const NOTE = 'written on the first host'

/** Two hosts use a disk of a storage system together. */
export function sharedDiskStage(hosts: ThreeHosts): void {
  describe('a disk that two hosts share', () => {
    let iscsi: IscsiServer
    let portal: string
    let vm: Vm
    const done = async (accepted: Promise<{ taskId: string }>) => await taskDone(hosts.api, await accepted, BUSY_MS)
    const pool = async () => (await hosts.list<Pool>('pools')).find(({ name }) => name === 'san')
    /** What LVM on a host says of the volumes: their owners, and whether the host has devices for them. */
    const volumesOn = async (machine: Machine) =>
      (
        await machine.sh('lvm lvs --noheadings -o lv_tags,lv_active --select "lv_name=~qcow2" 2>/dev/null')
      ).output.trim()
    const contextOn = (machine: Machine) => {
      const context = new StageContext()
      context.machine = machine
      context.api = hosts.api
      context.taskMs = BUSY_MS
      return context
    }

    beforeAll(async () => {
      const directory = await machineDirectory('shared-disk')
      const [port] = await freePorts()
      iscsi = await IscsiServer.start(directory, port, await blankDisk(directory, 4096), TARGET)
      portal = `${HERE}:${port}`
    })
    afterAll(async () => await iscsi?.stop())

    it('is connected to both with one request', async () => {
      const chap = { user: TARGET.user, password: TARGET.password }
      const { log } = await done(
        hosts.api.post('/api/v1/cluster/iscsi/targets', { target: TARGET.name, portals: [portal], chap }),
      )
      console.log(log.map(({ message }) => `  ${message}`).join('\n'))
      const { hosts: names, targets } = await hosts.api.get<ClusterIscsi>('/api/v1/cluster/iscsi')
      expect(new Set(names.map(({ initiatorName }) => initiatorName)).size).toBe(2)
      expect(targets[0]?.hosts.map(({ state }) => state)).toEqual(['connected', 'connected'])
      for (const machine of [hosts.first, hosts.machineOf(BRAVO)])
        expect((await machine.sh('journalctl -b --no-pager')).output).not.toContain(TARGET.password)
    }, 1_200_000)

    it('becomes a pool that both use', async () => {
      const first = (await hosts.list<Host>('hosts')).find(({ name }) => name === HOST_NAME)
      const find = async () => (await hosts.list<HostDisk>(`hosts/${first?.id}/disks`)).find(isJoinedIscsiDisk)
      const { id: disk } = await until('the disk is there', find, soon)
      await done(hosts.api.post('/api/v1/pools', { name: 'san', source: { type: 'shared-disk', disk } }))
      const isOnline = async () => {
        const { hosts: seen = [] } = (await pool())?.state ?? {}
        return seen.length === 2 && seen.every(({ status }) => status === 'online')
      }
      await until('it is online on both', isOnline, soon)
    }, 1_200_000)

    it('has a volume that only the host of its VM can write to', async () => {
      const context = contextOn(hosts.first)
      const { id: imageId } = await uploadImage(hosts.api, { name: 'guest', kind: 'disk', path: GUESTS.disk })
      const hostId = (await hosts.list<Host>('hosts')).find(({ name }) => name === HOST_NAME)?.id
      const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const, poolId: (await pool())?.id }]
      vm = await context.createVm({ name: 'on-the-san', hostId, memoryMiB: 128, disks, start: true })
      using serial = await guestConsole(context, vm)
      await serial.command(`write ${NOTE}`, /stored/, BUSY_MS)
      expect(await volumesOn(hosts.first)).toMatch(new RegExp(`owner=${hostId}\\s+active`))
      expect(await volumesOn(hosts.machineOf(BRAVO))).not.toMatch(/\sactive/)
      await done(hosts.api.post(`/api/v1/vms/${vm.id}/snapshots`, { name: 'before the move' }))
      await serial.command(`write ${NOTE}, after a snapshot`, /stored/, BUSY_MS)
    }, 1_800_000)

    it('needs no copy when the VM moves to the other host, which finds what was written', async () => {
      const bravo = (await hosts.list<Host>('hosts')).find(({ name }) => name === BRAVO.name)
      const since = performance.now()
      await done(hosts.api.post(`/api/v1/vms/${vm.id}/actions/migrate`, { hostId: bravo?.id, shutDown: true }))
      console.log(`moved after ${Math.round((performance.now() - since) / 1000)} s`)
      await hosts.allOnline()
      using serial = await guestConsole(contextOn(hosts.machineOf(BRAVO)), vm)
      expect((await serial.command('read', /note=(.*)[\r\n]/, BUSY_MS))[1]).toContain(`${NOTE}, after a snapshot`)
      expect(await volumesOn(hosts.machineOf(BRAVO))).toContain(`owner=${bravo?.id}`)
      await until(
        'the first host has no device for it',
        async () => !/\sactive/.test(await volumesOn(hosts.first)),
        soon,
      )
    }, 1_800_000)

    it('is changed by both at the same time without damage', async () => {
      const poolId = (await pool())?.id
      const ids = (await hosts.list<Host>('hosts')).map(({ id }) => id)
      const make = async (index: number) => {
        const api = index % 2 === 0 ? hosts.api : await hosts.loggedIn(BRAVO)
        const body = { name: `at-once-${index}`, poolId, sizeBytes: 64 * 2 ** 20 }
        return await taskDone(api, await api.post('/api/v1/volumes', body), BUSY_MS)
      }
      await Promise.all([0, 1, 2, 3].map(make))
      expect(ids).toHaveLength(2)
      const check = 'lvm vgck 2>&1 && lvm lvs --noheadings -o seg_pe_ranges --select "lv_name=~qcow2" | sort | uniq -d'
      const { code, output } = await hosts.first.sh(check)
      expect([code, output.trim()]).toEqual([0, ''])
    }, 1_200_000)

    it('is removed with everything on it', async () => {
      await done(hosts.api.post(`/api/v1/vms/${vm.id}/actions/stop`))
      await done(hosts.api.change<{ taskId: string }>('DELETE', `/api/v1/vms/${vm.id}`))
      for (const { id } of (await hosts.list<{ id: string; name: string }>('volumes')).filter(({ name }) =>
        name.startsWith('at-once'),
      ))
        await done(hosts.api.change<{ taskId: string }>('DELETE', `/api/v1/volumes/${id}`))
      await done(hosts.api.change<{ taskId: string }>('DELETE', `/api/v1/pools/${(await pool())?.id}`))
      const { targets } = await hosts.api.get<ClusterIscsi>('/api/v1/cluster/iscsi')
      const path = `/api/v1/cluster/iscsi/targets/${targets[0]?.id}`
      const { body } = await hosts.api.call<{ taskId: string }>('DELETE', path)
      await taskDone(hosts.api, body, BUSY_MS)
    }, 1_800_000)
  })
}
