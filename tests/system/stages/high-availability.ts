import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { FailoverState } from '../../../mgmt/src/cluster/failover/failover.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { Vm } from '../../../mgmt/src/vms/vm.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { NfsServer } from '../../lib/storage-servers.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import type { Machine } from '../machine.ts'
import { freePorts, machineDirectory } from '../machine.ts'
import { BRAVO, BUSY_MS, soon, type ThreeHosts } from '../three-hosts.ts'

/** The computer that the tests run on, as a machine sees it in QEMU's own network. */
const HERE = '10.0.2.2'
const NOTE = 'written before the failure'
const PATH = '/api/v1/cluster/high-availability'
/** The other host waits for more than two minutes, and starts the VM then. */
const TAKEN_OVER = { deadlineMs: 2 * BUSY_MS, everyMs: 1_000 }

/** A guest with its disk on an NFS server starts on another host when its own is cut off, or loses its power. */
export function highAvailabilityStage(hosts: ThreeHosts): void {
  describe('high availability', () => {
    const context = new StageContext()
    let nfs: NfsServer
    let vm: Vm
    const now = async () => await hosts.api.get<Vm>(`/api/v1/vms/${vm.id}`)
    /** By the processes, because libvirt may not respond. */
    const runsOn = async (machine: Machine) => (await machine.sh(`pgrep -f '^[^ ]*qemu.*${vm.id}'`)).code === 0
    const isProtected = async () => {
      const { hosts: all } = await hosts.api.get<FailoverState>(PATH)
      return all.find(({ name }) => name === BRAVO.name)?.vms === 1
    }
    const expectNote = async () => {
      context.machine = hosts.first
      using serial = await guestConsole(context, vm)
      expect((await serial.command('read', /note=(.*)/, BUSY_MS))[1]).toContain(NOTE)
    }
    const expectOnlyOnFirst = async () => {
      await hosts.allOnline()
      await until(
        'the host takes part again',
        async () => (await hosts.api.get<FailoverState>(PATH)).hosts.every(({ problem }) => problem === null),
        soon,
      )
      const isForgotten = async () => (await hosts.machineOf(BRAVO).sh(`virsh -q domstate ${vm.id}`)).code !== 0
      await until('the returned host has removed what it had of the VM', isForgotten, soon)
      expect([await runsOn(hosts.first), await runsOn(hosts.machineOf(BRAVO))]).toEqual([true, false])
      expect((await now()).state).toMatchObject({ hostName: HOST_NAME, power: 'running', problem: null })
    }

    beforeAll(async () => {
      const [port] = await freePorts()
      nfs = await NfsServer.start(await machineDirectory('high-availability'), port)
      const source = { type: 'nfs', server: `${HERE}:${port}`, path: '/vms' }
      await taskDone(hosts.api, await hosts.api.post('/api/v1/pools', { name: 'nas', source }), BUSY_MS)
      const pool = async () => (await hosts.list<Pool>('pools')).find(({ name }) => name === 'nas')
      const isThere = async () => (await pool())?.state.hosts?.filter(({ status }) => status === 'online').length === 2
      await until('both hosts use the pool', isThere, soon)
      const bravo = (await hosts.list<Host>('hosts')).find(({ name }) => name === BRAVO.name)
      context.machine = hosts.machineOf(BRAVO)
      context.api = hosts.api
      context.taskMs = BUSY_MS
      const { id: imageId } = await uploadImage(hosts.api, { name: 'survivor', kind: 'disk', path: GUESTS.disk })
      const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const, poolId: (await pool())?.id }]
      vm = await context.createVm({ name: 'survivor', hostId: bravo?.id, memoryMiB: 128, disks, start: true })
      using serial = await guestConsole(context, vm)
      await serial.command(`write ${NOTE}`, /stored/, BUSY_MS)
    }, 2_400_000)
    afterAll(async () => await nfs?.stop())

    it('protects the VM as soon as it is switched on', async () => {
      await hosts.api.change('PATCH', PATH, { enabled: true })
      await until('the other host knows of the VM', isProtected, soon)
      expect((await now()).state.highAvailability).toEqual({ protected: true, reason: null })
      const guard = async (machine: Machine) =>
        (await machine.sh('systemctl is-active limiquantix-guard.service')).output
      expect([await guard(hosts.first), await guard(hosts.machineOf(BRAVO))]).toEqual(['active\n', 'active\n'])
      const { output } = await hosts.machineOf(BRAVO).sh('cat /run/limiquantix/guard /proc/uptime')
      const [resetAt = 0, uptime = 0] = output.split(/\s+/).map(Number)
      expect(resetAt).toBeGreaterThan(uptime)
    }, 1_200_000)

    it('a restart of the service ends nothing', async () => {
      const bravo = hosts.machineOf(BRAVO)
      const pid = async () => (await bravo.sh(`pgrep -f '^[^ ]*qemu.*${vm.id}'`)).output
      const before = await pid()
      await bravo.sh('systemctl restart limiquantixd.service', BUSY_MS)
      await hosts.allOnline()
      await until('its VM is protected again', isProtected, soon)
      expect([await pid(), await runsOn(hosts.first)]).toEqual([before, false])
    }, 1_200_000)

    it('the VM of a host that is cut off ends there, and then starts on the other one with its data', async () => {
      const bravo = hosts.machineOf(BRAVO)
      const plug = (up: boolean) => bravo.setLink(up)
      await plug(false)
      try {
        await until('it has ended where it was', async () => !(await runsOn(bravo)), { ...soon, everyMs: 200 })
        expect(await runsOn(hosts.first), 'it did not run twice').toBe(false)
        await until('it runs on the other host', async () => await runsOn(hosts.first), TAKEN_OVER)
        await expectNote()
      } finally {
        await plug(true)
      }
      await expectOnlyOnFirst()
    }, 3_600_000)

    it('the VM of a host without power starts on the other one, and stays there when the host is back', async () => {
      const bravo = (await hosts.list<Host>('hosts')).find(({ name }) => name === BRAVO.name)
      const move = { hostId: bravo?.id, live: true, shutDown: true }
      // An emulated host may not respond for a moment.
      const migrate = () => hosts.api.post<{ taskId: string }>(`/api/v1/vms/${vm.id}/actions/migrate`, move)
      await taskDone(hosts.api, await until('it may move there', migrate, soon), BUSY_MS)
      await until('it is protected there', isProtected, soon)
      await hosts.machineOf(BRAVO).off()
      await until('it runs on the other host', async () => await runsOn(hosts.first), TAKEN_OVER)
      await expectNote()
      await hosts.boot(BRAVO)
      await expectOnlyOnFirst()
    }, 3_600_000)
  })
}
