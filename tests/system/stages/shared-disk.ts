import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { HostDisk } from '../../../mgmt/src/storage/disks/disk.schema.ts'
import type { ClusterIscsi } from '../../../mgmt/src/storage/iscsi/iscsi.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { IscsiServer } from '../../lib/storage-servers.ts'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, StageContext } from '../context.ts'
import { blankDisk } from '../disks.ts'
import { guestConsole } from '../guest-console.ts'
import { COMPARE_SO_FAR, writeEvery } from '../guest-writes.ts'
import { SERVICE } from '../kill-service.ts'
import type { Machine } from '../machine.ts'
import { freePorts, machineDirectory } from '../machine.ts'
import { untilSettled } from '../migration.ts'
import { isJoinedIscsiDisk, STUCK_LVM_COMMAND } from '../pool-requests.ts'
import { BRAVO, BUSY_MS, soon, type ThreeHosts } from '../three-hosts.ts'

/** The computer that the tests run on, as the machines see it in QEMU's own network. */
const HERE = '10.0.2.2'
const TARGET = { name: 'iqn.2026-12.example:shared', serial: 'SHARED-1', user: 'cluster', password: 'secret-of-all' }
const MUTUAL = { user: 'array', password: 'secret-of-array' }
const GIB = 2 ** 30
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

    const now = () => hosts.api.get<Vm>(`/api/v1/vms/${vm.id}`)
    const power = async (machine: Machine) =>
      (await machine.sh(`virsh -q domstate ${vm.id} 2>/dev/null || echo gone`, BUSY_MS)).output.trim()
    /** Each test begins wherever the one before has left the VM. */
    const sides = async () => {
      await hosts.allOnline()
      await until('no task works on the VM', async () => (await now()).state.taskId === null, soon)
      const { hostName } = (await until('the VM is read', now, soon)).state
      const side = async (name: string, machine: Machine) => ({
        id: (await hosts.named<Host>('hosts', name)).id,
        name,
        machine,
      })
      const [first, second] = [await side(HOST_NAME, hosts.first), await side(BRAVO.name, hosts.machineOf(BRAVO))]
      return hostName === HOST_NAME ? { source: first, target: second } : { source: second, target: first }
    }
    type Side = Awaited<ReturnType<typeof sides>>['source']
    // With one emulated CPU, a host whose service has just restarted is at times too busy to respond.
    const migrate = ({ id }: Side, how: object) =>
      until(
        'the migration is accepted',
        () => hosts.api.post<{ taskId: string }>(`/api/v1/vms/${vm.id}/actions/migrate`, { hostId: id, ...how }),
        soon,
      )
    const expectOnlyOn = async (here: Side, other: Side) => {
      await until('it runs', async () => (await power(here.machine)) === 'running', soon)
      const hasNoDevice = async () =>
        !(await other.machine.sh('ls /dev/mapper')).output.includes(vm.config.disks[0]?.volumeId.slice(-12) ?? '')
      await until('the other host has no device for it', hasNoDevice, soon)
      const isTagged = async () => {
        const { code, output } = await here.machine.sh(
          `lvm lvs -o lv_tags --select lv_name=~${vm.config.disks[0]?.volumeId}`,
        )
        return code === 0 && output.includes(here.id) && !output.includes(other.id)
      }
      await until('its volumes name their host', isTagged, soon)
      await until('the other host has no copy', async () => (await power(other.machine)) === 'gone', soon)
    }
    let verifiedBlocks = 0
    /** The guest has kept running and writing, and its disk has all that it wrote. */
    const expectNoLostWrite = async () => {
      const compare = async () => {
        using serial = await guestConsole(contextOn((await sides()).source.machine), vm)
        return await serial.command(COMPARE_SO_FAR, /(same|differs)=(-?\d*)\s/, BUSY_MS)
      }
      const [, result, blocks] = await until('the guest has compared its disk', compare, soon)
      expect(result).toBe('same')
      expect(Number(blocks)).toBeGreaterThan(verifiedBlocks)
      verifiedBlocks = Number(blocks)
    }
    /** Of the VM's layers in MiB, the oldest first. */
    const layerSizes = async () => {
      const options = `--noheadings --units m --nosuffix -o lv_size --select lv_name=~${vm.config.disks[0]?.volumeId}`
      return (await hosts.first.sh(`lvm lvs ${options} 2>/dev/null`, BUSY_MS)).output.trim().split(/\s+/).map(Number)
    }

    beforeAll(async () => {
      const directory = await machineDirectory('shared-disk')
      const [port] = await freePorts()
      iscsi = await IscsiServer.start(directory, port, await blankDisk(directory, 4096), { ...TARGET, mutual: MUTUAL })
      portal = `${HERE}:${port}`
    })
    afterAll(async () => await iscsi?.stop())

    it('is refused when the storage system does not know the password of mutual CHAP', async () => {
      const chap = { user: TARGET.user, password: TARGET.password, mutual: { ...MUTUAL, password: 'another-password' } }
      const body = { target: TARGET.name, portals: [portal], chap }
      await expect(done(hosts.api.post('/api/v1/cluster/iscsi/targets', body))).rejects.toThrow(
        'with mutual CHAP failed',
      )
    }, 1_200_000)

    it('is connected to both with one request', async () => {
      const chap = { user: TARGET.user, password: TARGET.password, mutual: MUTUAL }
      const { log } = await done(
        hosts.api.post('/api/v1/cluster/iscsi/targets', { target: TARGET.name, portals: [portal], chap }),
      )
      console.log(log.map(({ message }) => `  ${message}`).join('\n'))
      const { hosts: names, targets } = await hosts.api.get<ClusterIscsi>('/api/v1/cluster/iscsi')
      expect(new Set(names.map(({ initiatorName }) => initiatorName)).size).toBe(2)
      expect(targets[0]?.hosts.map(({ state }) => state)).toEqual(['connected', 'connected'])
      for (const machine of [hosts.first, hosts.machineOf(BRAVO)]) {
        expect((await machine.sh('journalctl -b --no-pager')).output).not.toMatch(
          new RegExp(`${TARGET.password}|${MUTUAL.password}`),
        )
        expect((await machine.sh('cat /sys/class/iscsi_session/*/username_in')).output).toContain(MUTUAL.user)
      }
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
      await serial.command(`${writeEvery(4)} echo writes=$((1))`, /writes=1/, BUSY_MS)
      expect(await volumesOn(hosts.first)).toMatch(new RegExp(`owner=${hostId}\\s+active`))
      expect(await volumesOn(hosts.machineOf(BRAVO))).not.toMatch(/\sactive/)
      await done(hosts.api.post(`/api/v1/vms/${vm.id}/snapshots`, { name: 'before the move' }))
      await serial.command(`write ${NOTE}, after a snapshot`, /stored/, BUSY_MS)
    }, 1_800_000)

    it('keeps only the written part of a snapshot allocated', async () => {
      const sizes = await layerSizes()
      console.log(`layers in MiB: ${sizes.join(', ')}`)
      expect(sizes.map(size => size < 256)).toEqual([true, false])
    }, 600_000)

    it('lets the VM migrate live while its guest writes', async () => {
      const { source, target } = await sides()
      const { log } = await done(migrate(target, { live: true }))
      console.log(log.map(({ at, message }) => `  ${at.slice(11, 23)} ${message}`).join('\n'))
      await expectOnlyOn(target, source)
      await expectNoLostWrite()
    }, 1_800_000)

    it('merges shrunk snapshots while the guest writes', async () => {
      await sides()
      const path = `vms/${vm.id}/snapshots`
      await done(hosts.api.post(`/api/v1/${path}`, { name: 'after the move' }))
      for (const [name, areShrunk] of [
        ['before the move', [true, false]],
        ['after the move', [false]],
      ] as const) {
        const { id } = await hosts.named<{ id: string; name: string }>(path, name)
        const { body } = await hosts.api.call<{ taskId: string }>('DELETE', `/api/v1/${path}/${id}`)
        await taskDone(hosts.api, body, BUSY_MS)
        expect((await layerSizes()).map(size => size < 256)).toEqual(areShrunk)
      }
      await expectNoLostWrite()
    }, 1_800_000)

    it('leaves the VM on its host when both services are killed while its memory is sent', async () => {
      const { source, target } = await sides()
      const accepted = await migrate(target, { live: true, bandwidthMiBPerSecond: 1 })
      const isSending = async () => {
        const { progress, error } = await hosts.api.get<Task>(`/api/v1/tasks/${accepted.taskId}`)
        return error !== null || (progress?.unit === 'bytes' && progress.done > 0)
      }
      await until('it is being sent', isSending, soon)
      expect(await power(target.machine)).toBe('paused')
      await Promise.all([source, target].map(({ machine }) => machine.sh('systemctl kill --signal=KILL limiquantixd')))
      expect((await taskEnd(hosts.api, accepted.taskId, BUSY_MS)).status).toBe('failed')
      await expectOnlyOn(source, target)
      await expectNoLostWrite()
    }, 1_800_000)

    it('completes the migration when the service of the source is killed before the handover', async () => {
      const { source, target } = await sides()
      // QEMU ends on the source when the target has the whole VM.
      const kill = `s=$(${SERVICE}); q=$(cat /run/libvirt/qemu/${vm.name}.pid); tail -f -s 0.05 --pid=$q /dev/null && kill -9 $s`
      const accepted = await migrate(target, { live: true })
      expect((await source.machine.sh(kill, BUSY_MS)).code).toBe(0)
      await untilSettled(hosts.api, vm, accepted)
      await expectOnlyOn(target, source)
      await expectNoLostWrite()
    }, 1_800_000)

    it('starts the VM on the other host while the lock of the disk is stuck', async () => {
      const { source, target } = await sides()
      await source.machine.sh(STUCK_LVM_COMMAND, BUSY_MS)
      try {
        const api = source.name === HOST_NAME ? hosts.api : await hosts.loggedIn(BRAVO)
        const body = { name: 'at-once-stuck', poolId: (await pool())?.id, sizeBytes: 64 * 2 ** 20 }
        await taskDone(api, await api.post('/api/v1/volumes', body), BUSY_MS)
        await done(migrate(target, { shutDown: true }))
        await hosts.allOnline()
        using serial = await guestConsole(contextOn(target.machine), vm)
        expect((await serial.command('read', /note=(.*)[\r\n]/, BUSY_MS))[1]).toContain(`${NOTE}, after a snapshot`)
        expect(await volumesOn(target.machine)).not.toContain(target.id)
      } finally {
        await source.machine.sh('systemctl stop stuck')
      }
      await expectOnlyOn(target, source)
    }, 1_800_000)

    it('grows on both hosts after a rescan on one', async () => {
      await iscsi.grow(6 * GIB)
      await hosts.api.post(`/api/v1/hosts/${(await hosts.cluster()).hostId}/iscsi/actions/rescan`)
      await until('the pool is larger', async () => ((await pool())?.state.capacityBytes ?? 0) > 5 * GIB, soon)
      const api = await hosts.loggedIn(BRAVO)
      const body = { name: 'at-once-large', poolId: (await pool())?.id, sizeBytes: 3.5 * GIB }
      await taskDone(api, await api.post('/api/v1/volumes', body), BUSY_MS)
    }, 1_200_000)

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
