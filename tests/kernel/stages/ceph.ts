import { readFile } from 'node:fs/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { HostExtensions } from '../../../mgmt/src/host/extensions/extension.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { CephCluster } from '../../../mgmt/src/storage/types/ceph/cluster.schema.ts'
import type { SnapshotList } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import type { ConsoleClient } from '../../lib/console.ts'
import { controlsOf } from '../../lib/controls.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { hostPath } from '../../system/changes.ts'
import { GUEST_MS, HOST_NAME, liftMemoryLimit, PASSWORD, type StageContext, TASK_MS } from '../../system/context.ts'
import { guestConsole } from '../../system/guest-console.ts'
import { hostNetworksOf } from '../../system/host-network-changes.ts'
import { rebooted, requestReboot } from '../../system/host-reboot.ts'
import { SERVICE, waitForRestart } from '../../system/kill-service.ts'
import { plugDisk, unplugDisk } from '../../system/plugged-disk.ts'
import { poolContract } from '../../system/pool-contract.ts'
import { createInDialog } from '../../system/pool-dialog.ts'
import { poolRequests } from '../../system/pool-requests.ts'
import { cephExtension } from '../lab/suite.ts'

const SERIALS = ['CEPH0', 'CEPH1', 'CEPH2', 'CEPH3']
const SUM = /\b([0-9a-f]{64})\b/
/** For disks to start. How long a new pool may take is measured by the bench, which has the computer to itself. */
const CREATE_MS = 300_000
/** Ends what hangs. */
const LONG_MS = 900_000
const UPLOAD_MS = 600_000
const REBOOT_MS = 720_000
const MIB = 2 ** 20
const STORAGE_ADDRESS = '10.20.0.11'

type Accepted = { taskId: string }
type PlacementGroup = { state: string; acting: number[] }

/** Ceph on disks of one host, with a guest that writes to it, and compares. */
export function cephStage(context: StageContext): void {
  describe('a Ceph pool', () => {
    let pool: Pool
    let vm: Vm
    let written: string | undefined
    const ids: string[] = []
    let host = ''
    const done = async (accepted: Promise<{ taskId: string }>, deadlineMs = TASK_MS) =>
      await taskDone(context.api, await accepted, deadlineMs)
    const snapshots = () => `/api/v1/vms/${vm.id}/snapshots`
    const cluster = () => context.api.get<CephCluster>(`/api/v1/pools/${pool.id}/cluster`)
    const healthy = async () => {
      const isWhole = async () => {
        const { completePercent, disks } = await cluster()
        return completePercent === 100 && disks.every(({ status }) => status === 'working')
      }
      await until('all data has all copies', isWhole, { deadlineMs: CREATE_MS, everyMs: 3_000 })
    }
    /** Whether the host has the programs of Ceph, and uses them. */
    const programs = async () => (await context.api.get<HostExtensions>(`${host}/extensions`)).items[0]?.state
    const sum = async (serial: ConsoleClient) => {
      const read = 'sh echo 3 >/proc/sys/vm/drop_caches; head -c 4194304 /dev/vda | sha256sum'
      return (await serial.command(read, SUM, TASK_MS))[1]
    }
    const fill = async (serial: ConsoleClient) => {
      const write = 'sh dd if=/dev/urandom of=/dev/vda bs=1M count=4 conv=fsync; echo filled'
      await serial.command(write, /\nfilled/, TASK_MS)
      return await sum(serial)
    }

    beforeAll(async () => {
      host = await hostPath(context)
      for (const serial of SERIALS) ids.push((await plugDisk(context, serial, 4096)).id)
    }, 300_000)
    afterAll(async () => {
      for (const serial of SERIALS) await unplugDisk(context, serial)
    })

    it('needs the programs of Ceph, which a host without a medium gets by upload', async () => {
      const source = { type: 'ceph', disks: ids.slice(0, 3), copies: 2 }
      const refused = await context.api.call('POST', '/api/v1/pools', { body: { name: 'ceph', source } })
      await liftMemoryLimit(context.api)
      const body = await readFile(cephExtension())
      const uploaded = await context.api.call('POST', `${host}/extensions`, { body, timeoutMs: UPLOAD_MS })
      expect(uploaded.status, uploaded.bytes.toString()).toBe(200)
      expect(await programs()).toBe('available')
      expect(refused.body).toMatchObject({ code: 'illegal_state', message: expect.stringContaining('Upload it') })
    }, 900_000)

    it(
      'is created in the browser, and gets a running guest',
      async () => {
        const { id: cdromImageId } = await context.image('guest-iso')
        const since = performance.now()
        await createInDialog(context, { name: 'ceph', type: /^Ceph/, deadlineMs: LONG_MS }, async dialog => {
          for (const name of SERIALS.slice(0, 3)) await dialog.getByRole('checkbox', { name }).check()
          await dialog.getByLabel('Copies', { exact: true }).selectOption('2')
        })
        const online = performance.now() - since
        pool = await poolRequests(context).pool('ceph')
        expect(pool.state).toMatchObject({ content: ['volumes'], problem: null })
        expect(pool.config.source).toMatchObject({ disks: ids.slice(0, 3) })
        const health = await cluster()
        expect(health).toMatchObject({ copies: 2, completePercent: 100 })
        for (const serial of SERIALS.slice(0, 3))
          expect(health.disks.map(({ device }) => device).join()).toContain(serial)
        expect(await programs()).toBe('active')
        // Another channel: the keys stand in no argument, and no log.
        const key = await context.run("sed -n 's/.*key = //p' /var/lib/ceph/admin.keyring")
        expect(key).toMatch(/^\S{40}$/)
        expect(await context.run(`journalctl -b -q --no-pager | grep -cF '${key}' || true`, TASK_MS)).toBe('0')
        const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const, poolId: pool.id }]
        const creating = performance.now()
        vm = await context.createVm({ name: 'ceph', memoryMiB: 128, cdromImageId, disks, start: true })
        const took = online + performance.now() - creating
        console.log(
          `a healthy Ceph pool after ${Math.round(online / 1000)} s, its guest after ${Math.round(took / 1000)} s`,
        )
      },
      LONG_MS + TASK_MS * 3,
    )

    const images = () => `rbd --conf /var/lib/ceph/ceph.conf ls limiquantix-${pool.id.slice(-12)} 2>/dev/null`
    poolContract(context, { name: 'ceph', hasThick: false, stored: () => context.run(images(), TASK_MS) })

    it('has the disk of a VM, whose snapshot is deleted while it runs', async () => {
      expect(await context.virsh(`domblklist ${vm.id}`)).toContain('/dev/rbd/')
      using serial = await guestConsole(context, vm)
      await fill(serial)
      await done(context.api.post(snapshots(), { name: 'then' }))
      written = await fill(serial)
      const [snapshot] = (await context.api.get<SnapshotList>(snapshots())).items
      const path = `${snapshots()}/${snapshot?.id}`
      await done(context.api.call<{ taskId: string }>('DELETE', path).then(({ body }) => body))
      expect(await sum(serial)).toBe(written)
    }, 900_000)

    it('goes on when a disk fails, and is whole again when it is back', async () => {
      await context.run('systemctl kill --signal=KILL limiquantix-ceph@osd.1.service')
      using serial = await guestConsole(context, vm)
      written = await fill(serial)
      await healthy()
      expect(await sum(serial)).toBe(written)
    }, 900_000)

    it('gets a volume of a running VM, and gives it back', async () => {
      const { items } = await context.api.get<{ items: Pool[] }>('/api/v1/pools')
      const local = items.find(({ state }) => state.default)?.id
      const small = { name: 'travels', sizeBytes: 16 * MIB, poolId: local }
      const made = await context.api.post<{ taskId: string; resourceId: string }>('/api/v1/volumes', small)
      await taskDone(context.api, made, TASK_MS)
      await done(context.api.post(`/api/v1/vms/${vm.id}/disks`, { volumeId: made.resourceId, bus: 'virtio' }))
      using serial = await guestConsole(context, vm)
      // Before that, it would write to a file of this name.
      await until('the guest has it', () => serial.command('disks', /vdb \d/, 2_000), { deadlineMs: 60_000 })
      const fillIt = 'sh dd if=/dev/urandom of=/dev/vdb bs=1M count=16 conv=fsync; echo filled'
      await serial.command(fillIt, /\nfilled/, TASK_MS)
      const sumIt = 'sh echo 3 >/proc/sys/vm/drop_caches; sha256sum </dev/vdb'
      const [, before] = await serial.command(sumIt, SUM, TASK_MS)
      for (const poolId of [pool.id, local]) {
        await done(context.api.post(`/api/v1/volumes/${made.resourceId}/actions/move`, { poolId }))
        expect((await serial.command(sumIt, SUM, TASK_MS))[1]).toBe(before)
      }
    }, 900_000)

    it(
      'is there again after a restart of the host',
      async () => {
        await context.visitor.page.goto('about:blank')
        await rebooted(context, await requestReboot(context))
        await context.api.login(PASSWORD)
        const isOnline = async () => (await context.api.get<Pool>(`/api/v1/pools/${pool.id}`)).state.status === 'online'
        await until('the pool is online again', isOnline, { deadlineMs: CREATE_MS, everyMs: 3_000 })
        await context.act(vm.id, 'start')
        using serial = await guestConsole(context, vm)
        expect(await sum(serial)).toBe(written)
      },
      REBOOT_MS + CREATE_MS + GUEST_MS * 2 + TASK_MS * 2,
    )

    it('moves to a storage network in the browser, once its VM is off', async () => {
      const hostId = pool.config.hostId
      const hosts = [{ hostId, address: STORAGE_ADDRESS }]
      await hostNetworksOf(() => context.api).apply({
        uplinks: [{ name: 'fast', hosts: [{ hostId, interfaces: ['vec1'] }] }],
        networks: [{ name: 'san', purposes: ['storage'], uplink: 'fast', subnet: '10.20.0.0/24', hosts }],
      })
      const { page } = context.visitor
      const { choose, click, field } = controlsOf(context)
      await page.goto('/pools')
      await choose('ceph', 'Change network…')
      await field('Network').selectOption('san')
      await healthy()
      await click('Change')
      await page.getByRole('dialog').getByText('its VMs must be off').waitFor()
      await context.visitor.screenshot('change the network of a Ceph pool')
      await context.act(vm.id, 'stop')
      await click('Change')
      await page.getByRole('dialog').waitFor({ state: 'detached' })
      await page.goto('about:blank')
      const tasks = await poolRequests(context).itemsOf<Task>('/tasks')
      const taskId = tasks.find(({ kind }) => kind === 'pool.change-network')?.id ?? ''
      const { log } = await taskDone(context.api, { taskId }, LONG_MS)
      expect(log.map(({ message }) => message)).toContain(`Moving ${HOST_NAME}`)
      await context.act(vm.id, 'start')
      using serial = await guestConsole(context, vm)
      expect(await sum(serial)).toBe(written)
      expect(await context.run('cat /sys/bus/rbd/devices/*/client_addr')).toContain(STORAGE_ADDRESS)
      // A client that was unmapped too late would look for the former monitor until the next boot.
      expect(await context.run('ls -d /sys/kernel/debug/ceph/*client* | wc -l')).toBe(
        await context.run('ls /sys/bus/rbd/devices | wc -l'),
      )
    })

    it('gives up a disk when its data is on the others, and takes another one', async () => {
      await done(context.api.post(`/api/v1/pools/${pool.id}/actions/add-disks`, { disks: ids.slice(3) }), CREATE_MS)
      await done(context.api.post(`/api/v1/pools/${pool.id}/actions/remove-disk`, { disk: 0 }), LONG_MS)
      expect((await cluster()).disks.map(({ number }) => number).sort()).toEqual([1, 2, 3])
      using serial = await guestConsole(context, vm)
      expect(await sum(serial)).toBe(written)
    }, 1_800_000)

    it('gets a third copy while the guest runs, and then requires two for writes', async () => {
      const slowly = { deadlineMs: LONG_MS, everyMs: 20_000 }
      const ceph = (words: string) =>
        context.run(`CEPH_CONF=/var/lib/ceph/ceph.conf ceph ${words} 2>/dev/null`, TASK_MS)
      // Refused while Ceph still reports a problem from the removal of the disk.
      const increase = () =>
        context.api.post<Accepted>(`/api/v1/pools/${pool.id}/actions/increase-copies`, { copies: 3 })
      await taskDone(context.api, await until('the request is accepted', increase, slowly), LONG_MS)
      const isCopied = async () => {
        const groups: PlacementGroup[] = JSON.parse(await ceph('pg dump pgs_brief --format json')).pg_stats
        return (
          groups.length > 0 && groups.every(({ state, acting }) => /^active\+clean/.test(state) && acting.length === 3)
        )
      }
      await until('all data is on three disks', isCopied, slowly)
      // The service checks this at its start, and then every five minutes.
      const before = await context.run(SERVICE)
      await context.run('systemctl restart limiquantixd', LONG_MS)
      await waitForRestart(context, before)
      const isStrict = async () =>
        (await ceph(`osd pool get limiquantix-${pool.id.slice(-12)} min_size`)) === 'min_size: 2'
      await until('two copies are required', isStrict, { ...slowly, deadlineMs: 2 * LONG_MS })
      using serial = await guestConsole(context, vm)
      expect(await sum(serial)).toBe(written)
    }, 3_600_000)

    it('is removed, and its disks are blank again', async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVmAndVolumes(vm.id)
      // Five daemons end, and three disks are erased.
      await done(context.api.change<{ taskId: string }>('DELETE', `/api/v1/pools/${pool.id}`), LONG_MS)
      expect(await context.run('vgs --noheadings')).toBe('')
      expect(await context.run('find /var/lib/ceph ! -type d')).toBe('')
      expect(await context.run("pgrep -l '^ceph-(mon|mgr|osd)$' || true")).toBe('')
      expect(await programs()).toBe('available')
    }, 1_200_000)
  })
}
