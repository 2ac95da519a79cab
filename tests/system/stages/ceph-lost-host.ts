import { readFile } from 'node:fs/promises'
import { beforeAll, describe, expect, it } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { HostDisk } from '../../../mgmt/src/storage/disks/disk.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { CephCluster } from '../../../mgmt/src/storage/types/ceph/cluster.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { BRAVO, BUSY_MS, CHARLIE, DATA_SERIAL, soon, type ThreeHosts } from '../three-hosts.ts'

const SUM = /\b([0-9a-f]{64})\b/
const CREATE_MS = 2_100_000
const READ = 'sh echo 3 >/proc/sys/vm/drop_caches; head -c 4194304 /dev/vda | sha256sum'
const FILL = 'sh dd if=/dev/urandom of=/dev/vda bs=1M count=4 conv=fsync; echo filled'

/** A pool with two copies on three hosts, one of which never returns to it. */
export function lostCephHostStage(hosts: ThreeHosts, extension: string): void {
  describe('a host with disks of a Ceph pool that is lost', () => {
    const context = new StageContext()
    let [pool, vm]: [Pool | undefined, Vm | undefined] = [undefined, undefined]
    let [bravo, written] = ['', '']
    const path = () => `/api/v1/pools/${pool?.id}`
    const cluster = () => hosts.api.get<CephCluster>(`${path()}/cluster`)
    const untilWhole = async (disks: number, monitors: number) => {
      const isWhole = async () => {
        const now = await cluster()
        const working = now.disks.filter(({ status }) => status === 'working').length
        const responding = now.monitors.total === monitors && now.monitors.responding === monitors
        return responding && working === disks && now.disks.length === disks && now.completePercent === 100
      }
      await until('all copies and monitors are there', isWhole, { deadlineMs: CREATE_MS, everyMs: 5_000 })
    }
    const sum = async () => {
      using serial = await guestConsole(context, vm ?? expect.fail('there is no VM'))
      return (await serial.command(READ, SUM, BUSY_MS))[1] ?? ''
    }
    const removal = { confirmName: BRAVO.name }
    const remove = () =>
      hosts.api.call('POST', `${path()}/actions/remove-lost-host`, {
        body: { ...removal, host: bravo.slice(-12) },
        timeoutMs: BUSY_MS,
      })

    beforeAll(() => {
      context.machine = hosts.first
      context.api = hosts.api
      context.taskMs = BUSY_MS
    })

    it('has a part of the pool, and cannot be removed while it responds', async () => {
      const all = await hosts.list<Host>('hosts')
      const ids = [HOST_NAME, BRAVO.name, CHARLIE.name].map(name => all.find(host => host.name === name)?.id ?? '')
      bravo = ids[1] ?? ''
      const body = await readFile(extension)
      const upload = `/api/v1/hosts/${ids[0]}/extensions`
      expect((await hosts.api.call('POST', upload, { body, timeoutMs: BUSY_MS })).status).toBe(200)
      const [own, ...otherHosts] = await Promise.all(
        ids.map(async hostId => {
          const list = () => hosts.api.get<{ items: HostDisk[] }>(`/api/v1/hosts/${hostId}/disks`)
          // The last host has only just joined.
          const { items } = await until('the host lists its disks', list, soon)
          return { hostId, disks: items.flatMap(({ serial, id }) => (serial === DATA_SERIAL ? id : [])) }
        }),
      )
      const source = { type: 'ceph', disks: own?.disks, otherHosts, copies: 2, failureDomain: 'host' }
      await hosts.longTaskDone(await hosts.api.post('/api/v1/pools', { name: 'ceph', source }), CREATE_MS)
      pool = (await hosts.list<Pool>('pools')).find(({ name }) => name === 'ceph')
      await untilWhole(3, 3)
      expect((await remove()).body).toMatchObject({ message: expect.stringContaining('bravo is online') })

      const { id: cdromImageId } = await uploadImage(hosts.api, { name: 'guest-iso', kind: 'iso', path: GUESTS.iso })
      const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const, poolId: pool?.id ?? '' }]
      vm = await context.createVm({
        name: 'ceph',
        hostId: ids[0],
        memoryMiB: 128,
        cdromImageId,
        disks,
        start: true,
      })
      using serial = await guestConsole(context, vm)
      await serial.command(FILL, /\nfilled/, BUSY_MS)
      written = (await serial.command(READ, SUM, BUSY_MS))[1] ?? ''
    }, 3_600_000)

    it('is removed with its disk and its monitor, and the others get all copies', async () => {
      await hosts.machineOf(BRAVO).off()
      const isMissing = async () =>
        (await cluster()).hosts.some(({ hostId, status }) => hostId === bravo && status === 'missing')
      await until('the pool misses it', isMissing, soon)
      const since = performance.now()
      const { log } = await hosts.longTaskDone((await remove()).body as { taskId: string }, CREATE_MS)
      console.log(log.map(({ at, message }) => `  ${at.slice(11, 19)} ${message}`).join('\n'))
      // Of two monitors, both would have to respond.
      await untilWhole(2, 1)
      console.log(`all copies ${Math.round((performance.now() - since) / 1000)} s after the removal began`)
      expect(await sum()).toBe(written)
    }, 3_600_000)

    it('is removed from the cluster of hosts', async () => {
      const gone = await hosts.api.post<{ taskId: string }>(
        `/api/v1/cluster/members/${bravo}/actions/declare-gone`,
        removal,
      )
      await taskDone(hosts.api, gone, BUSY_MS)
      expect(Object.keys(await hosts.statuses()).sort()).toEqual([CHARLIE.name, HOST_NAME])
    }, 1_200_000)

    it('ends its part when it returns, and disturbs nothing', async () => {
      const returned = await hosts.boot(BRAVO)
      const hasEnded = async () => {
        const { output } = await returned.sh('ls /var/lib/ceph/osd /var/lib/ceph/mon /var/lib/ceph/mgr 2>/dev/null')
        return !output.includes('ceph-')
      }
      await until('it has no daemons any more', hasEnded, soon)
      // Another channel: Ceph's own tools, and the disk that only its user may erase.
      const osds = 'CEPH_CONF=/var/lib/ceph/ceph.conf ceph osd ls 2>/dev/null | wc -l'
      expect((await hosts.first.sh(osds, 180_000)).output.trim()).toBe('2')
      expect((await returned.sh('lsblk --noheadings --output FSTYPE /dev/sda')).output).toContain('LVM2_member')
      await untilWhole(2, 1)
      expect(await sum()).toBe(written)
    }, 3_600_000)
  })
}
