import { readFile } from 'node:fs/promises'
import { beforeAll, describe, expect, it } from 'vitest'
import type { HostExtensions } from '../../../mgmt/src/host/extensions/extension.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { HostDisk } from '../../../mgmt/src/storage/disks/disk.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { CephCluster } from '../../../mgmt/src/storage/types/ceph/cluster.schema.ts'
import type { ConsoleClient } from '../../lib/console.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import type { Machine } from '../machine.ts'
import { BRAVO, BUSY_MS, CHARLIE, DATA_SERIAL, soon, type ThreeHosts } from '../three-hosts.ts'
import { ALL_MS, restartAllHosts } from './rolling-restart.ts'

const SUM = /\b([0-9a-f]{64})\b/
/** Programs, monitors and disks of three hosts, on two processors: up to 25 minutes. */
const CREATE_MS = 2_100_000

/** A Ceph pool with one disk and one copy in each of three hosts, and a guest that writes while one of them is gone. */
export function cephOnHostsStage(hosts: ThreeHosts, extension: string): void {
  describe('a Ceph pool on three hosts', () => {
    const context = new StageContext()
    let pool: Pool
    let vm: Vm
    let written: string | undefined
    const machines = () => [hosts.first, hosts.machineOf(BRAVO), hosts.machineOf(CHARLIE)]
    const hostIds = async () => {
      const all = await hosts.list<Host>('hosts')
      return ['lqx-test', BRAVO.name, CHARLIE.name].map(name => all.find(host => host.name === name)?.id ?? '')
    }
    const run = async (machine: Machine, command: string) => {
      const { code, output } = await machine.sh(command, 180_000)
      if (code !== 0) throw new Error(`${command}: ${output}`)
      return output.trim()
    }
    /** What Ceph's own tool says on a host. */
    const ceph = async <T>(machine: Machine, words: string): Promise<T> =>
      JSON.parse(await run(machine, `CEPH_CONF=/var/lib/ceph/ceph.conf ceph --format json ${words} 2>/dev/null`))
    const cluster = () => hosts.api.get<CephCluster>(`/api/v1/pools/${pool.id}/cluster`)
    const whole = async () => {
      const isWhole = async () => {
        const { completePercent, disks, monitors } = await cluster()
        const isComplete = completePercent === 100 && disks.every(({ status }) => status === 'working')
        return isComplete && monitors.total === 3 && monitors.responding === 3
      }
      await until('all copies and monitors are there', isWhole, { deadlineMs: BUSY_MS, everyMs: 5_000 })
    }
    const sum = async (serial: ConsoleClient) => {
      const read = 'sh echo 3 >/proc/sys/vm/drop_caches; head -c 4194304 /dev/vda | sha256sum'
      return (await serial.command(read, SUM, BUSY_MS))[1]
    }
    const fill = async (serial: ConsoleClient) => {
      const write = 'sh dd if=/dev/urandom of=/dev/vda bs=1M count=4 conv=fsync; echo filled'
      await serial.command(write, /\nfilled/, BUSY_MS)
      return await sum(serial)
    }

    beforeAll(() => {
      context.machine = hosts.first
      context.api = hosts.api
      context.taskMs = BUSY_MS
    })

    it('needs the Ceph programs on one host only, and a disk in each', async () => {
      const ids = await hostIds()
      const disks = await Promise.all(
        ids.map(async hostId => {
          const list = () => hosts.api.get<{ items: HostDisk[] }>(`/api/v1/hosts/${hostId}/disks`)
          // The last host has only just joined.
          const { items } = await until('the host lists its disks', list, soon)
          return { hostId, disks: items.flatMap(({ serial, id }) => (serial === DATA_SERIAL ? id : [])) }
        }),
      )
      const [own, ...otherHosts] = disks
      const wanted = { type: 'ceph', disks: own?.disks, copies: 3, failureDomain: 'host' }
      const create = (source: object) => hosts.api.call('POST', '/api/v1/pools', { body: { name: 'ceph', source } })
      expect((await create(wanted)).body).toMatchObject({
        message: expect.stringContaining('3 copies require 3 hosts'),
      })
      expect((await create({ ...wanted, otherHosts })).body).toMatchObject({
        message: expect.stringContaining('Upload it'),
      })
      const body = await readFile(extension)
      const path = `/api/v1/hosts/${ids[0]}/extensions`
      expect((await hosts.api.call('POST', path, { body, timeoutMs: BUSY_MS })).status).toBe(200)

      const since = performance.now()
      const accepted = await hosts.api.post<{ taskId: string }>('/api/v1/pools', {
        name: 'ceph',
        source: { ...wanted, otherHosts },
      })
      const { log } = await hosts.longTaskDone(accepted, CREATE_MS)
      const steps = log.map(({ at, message }) => `  ${at.slice(11, 19)} ${message}`)
      console.log([`a pool on three hosts: ${Math.round((performance.now() - since) / 1000)} s`, ...steps].join('\n'))
      const online = async () => {
        const found = (await hosts.list<Pool>('pools')).find(({ name }) => name === 'ceph')
        return found?.state.hosts?.filter(({ status }) => status === 'online').length === 3 && found
      }
      pool = await until('the pool is online on all hosts', online, soon)
      for (const id of ids) {
        const { items } = await hosts.api.get<HostExtensions>(`/api/v1/hosts/${id}/extensions`)
        expect(items[0]?.state).toBe('active')
      }
    }, 3_300_000)

    it('has a monitor and a copy of everything on each host', async () => {
      await whole()
      expect((await cluster()).disks.map(({ hostId }) => hostId).sort()).toEqual((await hostIds()).sort())
      // Another channel: Ceph's own tools, on the host that came last.
      const charlie = hosts.machineOf(CHARLIE)
      const { quorum_names: quorum } = await ceph<{ quorum_names: string[] }>(charlie, 'quorum_status')
      expect(quorum).toHaveLength(3)
      const { nodes } = await ceph<{ nodes: { type: string; children?: number[] }[] }>(charlie, 'osd tree')
      expect(nodes.flatMap(({ type, children }) => (type === 'host' ? children?.length : []))).toEqual([1, 1, 1])
      const name = `limiquantix-${pool.id.slice(-12)}`
      const { pg_stats: groups } = await ceph<{ pg_stats: { acting: number[] }[] }>(charlie, `pg ls-by-pool ${name}`)
      expect(groups.length).toBeGreaterThan(0)
      for (const { acting } of groups) expect([...acting].sort()).toEqual([0, 1, 2])
      // Each knows all monitors, to start without the first.
      const count = "sed -n 's/^mon host = //p' /var/lib/ceph/ceph.conf | tr , '\\n' | wc -l"
      for (const machine of machines())
        await until('the host has stored all monitors', async () => (await run(machine, count)) === '3', soon)
    }, 1_200_000)

    it('has the disk of a VM, which writes on while a host is gone', async () => {
      const { id: cdromImageId } = await uploadImage(hosts.api, { name: 'guest-iso', kind: 'iso', path: GUESTS.iso })
      const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const, poolId: pool.id }]
      vm = await context.createVm({
        name: 'ceph',
        hostId: (await hostIds())[0],
        memoryMiB: 128,
        cdromImageId,
        disks,
        start: true,
      })
      using serial = await guestConsole(context, vm)
      const before = await fill(serial)
      await hosts.machineOf(BRAVO).off()
      const since = performance.now()
      expect(await sum(serial)).toBe(before)
      written = await fill(serial)
      console.log(`read and written ${Math.round((performance.now() - since) / 1000)} s after a host was lost`)
      const isSaid = async () => (await cluster()).problems.some(({ code }) => code === 'OSD_HOST_DOWN')
      await until('the pool says what is wrong', isSaid, soon)
      expect(written).not.toBe(before)
    }, 1_800_000)

    it('has all copies again when the host is back', async () => {
      await hosts.boot(BRAVO)
      await until('bravo is online', async () => (await hosts.statuses()).bravo === 'online', soon)
      await whole()
      using serial = await guestConsole(context, vm)
      expect(await sum(serial)).toBe(written)
    }, 2_400_000)

    it(
      'has all copies before each of the hosts restarts, one after another',
      async () => {
        await restartAllHosts(hosts)
        await whole()
        // The others replace the disks of missing hosts again.
        const flags = await ceph<{ crush_node_flags: object }>(hosts.machineOf(CHARLIE), 'osd dump')
        expect(flags.crush_node_flags).toEqual({})
        using serial = await guestConsole(context, vm)
        expect(await sum(serial)).toBe(written)
      },
      ALL_MS,
    )

    it('leaves nothing on any host when it is removed', async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
      const removal = await hosts.api.change<{ taskId: string }>('DELETE', `/api/v1/pools/${pool.id}`)
      await hosts.longTaskDone(removal, BUSY_MS)
      const left = async (machine: Machine) => await run(machine, 'vgs --noheadings; find /var/lib/ceph ! -type d')
      for (const machine of machines())
        await until('the host has nothing of it', async () => (await left(machine)) === '', soon)
    }, 1_800_000)
  })
}
