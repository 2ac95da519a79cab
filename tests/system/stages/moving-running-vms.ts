import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { VmMoveOptions } from '../../../mgmt/src/vms/migration/migration.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { COMPARE, writeEvery } from '../guest-writes.ts'
import type { Machine } from '../machine.ts'
import { untilSettled } from '../migration.ts'
import { BRAVO, BUSY_MS, type NfsExport, soon, type ThreeHosts } from '../three-hosts.ts'

const NOTE = 'written on the first host'

const BLOCKS = /blocks=(\d+)\s/

/** A migration also succeeds when its relays fail, only more slowly. */
function expectDirectConnection(log: Task['log']): void {
  const text = log.map(({ at, message }) => `  ${at.slice(11, 23)} ${message}`).join('\n')
  console.log(text)
  expect(text).not.toContain('No direct connection')
}

/** A guest that runs all the time moves between two hosts, with its disk on an NFS server. */
export function movingRunningVmsStage(hosts: ThreeHosts): void {
  describe('a running VM', () => {
    const context = new StageContext()
    let nfs: NfsExport
    let vm: Vm
    /** No migration changes it. */
    let startedAt: string
    const ids = new Map<string, string>()
    const idOf = (name: string) => ids.get(name) ?? expect.fail(`there is no host "${name}"`)
    const now = async () => await hosts.api.get<Vm>(`/api/v1/vms/${vm.id}`)
    const startTime = async () => (await now()).state.startedAt ?? expect.fail('it is not running')
    const power = async (machine: Machine) =>
      (await machine.sh(`virsh -q domstate ${vm.id} 2>/dev/null || echo gone`)).output.trim()
    const migrate = (name: string, more: object = {}) =>
      hosts.api.post<{ taskId: string }>(`/api/v1/vms/${vm.id}/actions/migrate`, {
        hostId: idOf(name),
        live: true,
        ...more,
      })
    /** The pool that only this host has. */
    const ownPool = async (name: string) => {
      const pools = await hosts.list<Pool>('pools')
      return { poolId: pools.find(({ config }) => config.hostId === idOf(name) && !config.shared)?.id }
    }
    const expectNothingOn = async (machine: Machine) => {
      const ids = [vm.id, ...vm.config.disks.map(disk => disk.volumeId)]
      const left = async () =>
        (await machine.sh('ls /srv/local/volumes /run/limiquantix/migrate 2>/dev/null')).output.split(/\s+/)
      const isEmpty = async () => (await left()).every(name => ids.every(id => !name.includes(id)))
      await until('the other host has nothing of it', isEmpty, soon)
    }
    /** Seconds since the guest has booted, by its own clock. */
    const uptime = async () => {
      using serial = await guestConsole(context, vm)
      const [, seconds] = await serial.command('sh echo up=$(cat /proc/uptime)', /up=([\d.]+)\s/, BUSY_MS)
      return Number(seconds)
    }
    /**
     * Starts a migration from bravo, and interrupts it while data is being sent. It is limited to 1 MiB/s: at full speed
     * it could be over before the test acts.
     */
    const interruptMigration = async (more: object, interrupt: (accepted: { taskId: string }) => Promise<void>) => {
      const virsh = async (args: string) => {
        const { code, output } = await hosts.machineOf(BRAVO).sh(`virsh -q ${args}`, BUSY_MS)
        expect(code, output).toBe(0)
        return output.trim()
      }
      const speed = await virsh(`migrate-getspeed ${vm.id}`)
      await virsh(`migrate-setspeed ${vm.id} 1`)
      const accepted = await migrate(HOST_NAME, more)
      const isSending = async () => {
        const { progress } = await hosts.api.get<Task>(`/api/v1/tasks/${accepted.taskId}`)
        return progress?.unit === 'bytes' && progress.done > 0 && (await power(hosts.first)) !== 'gone'
      }
      await until('it is being sent', isSending, { ...soon, everyMs: 300 })
      await interrupt(accepted)
      await virsh(`migrate-setspeed ${vm.id} ${speed}`)
    }
    const cancel = async ({ taskId }: { taskId: string }) => {
      await hosts.api.post(`/api/v1/tasks/${taskId}/actions/cancel`)
      expect((await taskEnd(hosts.api, taskId, BUSY_MS)).status).toBe('cancelled')
    }
    const expectOn = async (name: string) => {
      const [here, there] =
        name === BRAVO.name ? [hosts.machineOf(BRAVO), hosts.first] : [hosts.first, hosts.machineOf(BRAVO)]
      await until(`it belongs to ${name}`, async () => (await now()).state.hostName === name, soon)
      expect([await power(here), await power(there)]).toEqual(['running', 'gone'])
      await expect.poll(async () => (await now()).state.startedAt, { timeout: BUSY_MS }).toBe(startedAt)
    }

    beforeAll(async () => {
      nfs = await hosts.startNfs('live-migration')
      for (const { id, name } of await hosts.list<Host>('hosts')) ids.set(name, id)
      await taskDone(hosts.api, await hosts.api.post('/api/v1/pools', { name: 'nas', source: nfs.source }), BUSY_MS)
      const pool = async () => (await hosts.list<Pool>('pools')).find(({ name }) => name === 'nas')
      const isThere = async () => (await pool())?.state.hosts?.filter(({ status }) => status === 'online').length === 2
      await until('both hosts use the pool', isThere, soon)
      context.machine = hosts.first
      context.api = hosts.api
      context.taskMs = BUSY_MS
      const { id: imageId } = await uploadImage(hosts.api, { name: 'mover', kind: 'disk', path: GUESTS.disk })
      const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const, poolId: (await pool())?.id }]
      vm = await context.createVm({ name: 'mover', hostId: idOf(HOST_NAME), memoryMiB: 128, disks, start: true })
      using serial = await guestConsole(context, vm)
      await serial.command(`write ${NOTE}`, /stored/, BUSY_MS)
      startedAt = await startTime()
    }, 2_400_000)
    afterAll(async () => await nfs?.stop())

    it('moves to another host, and its guest runs on', async () => {
      const options = await hosts.api.get<VmMoveOptions>(`/api/v1/vms/${vm.id}/move-options`)
      expect(options).toMatchObject({ liveProblem: null, hosts: [{ name: BRAVO.name, liveProblem: null }] })
      const before = await uptime()
      const { log } = await taskDone(hosts.api, await migrate(BRAVO.name), BUSY_MS)
      expectDirectConnection(log)
      await expectOn(BRAVO.name)
      expect(await uptime()).toBeGreaterThan(before)
      using serial = await guestConsole(context, vm)
      expect((await serial.command('read', /note=(.*)[\r\n]/, BUSY_MS))[1]).toContain(NOTE)
      const left = 'ls /run/limiquantix/migrate /var/lib/libvirt/qemu/nvram /var/lib/limiquantix/serial 2>/dev/null'
      expect((await hosts.first.sh(left)).output).not.toContain(vm.id)
    }, 1_800_000)

    it('stays where it is when its move is cancelled', async () => {
      const before = await uptime()
      await interruptMigration({}, cancel)
      await expectOn(BRAVO.name)
      expect(await uptime()).toBeGreaterThan(before)
    }, 1_200_000)

    it.each([
      ['old', BRAVO.name],
      ['new', HOST_NAME],
    ])(
      'runs on one host when the service of the %s one is killed during the move',
      async (_, killed) => {
        const before = await uptime()
        await interruptMigration({}, async accepted => {
          const machine = killed === BRAVO.name ? hosts.machineOf(BRAVO) : hosts.first
          await machine.sh('systemctl kill --signal=KILL limiquantixd.service')
          expect((await taskEnd(hosts.api, accepted.taskId, BUSY_MS)).status).toBe('failed')
          if (killed === BRAVO.name) await untilSettled(hosts.api, vm, accepted)
        })
        await hosts.allOnline()
        // Each host notices by itself that the other is back.
        const hasTarget = async () => {
          const options = await hosts.api.get<VmMoveOptions>(`/api/v1/vms/${vm.id}/move-options`)
          return options.hosts.some(({ name, problem }) => name === HOST_NAME && problem === null)
        }
        await until('its host reaches the other one', hasTarget, soon)
        const isFree = async () => {
          const { taskId, power } = (await now()).state
          return taskId === null && power === 'running'
        }
        await until('it runs, and no task works on it', isFree, soon)
        await until('the target host has discarded its copy', async () => (await power(hosts.first)) === 'gone', soon)
        await expectOn(BRAVO.name)
        expect(await uptime()).toBeGreaterThan(before)
      },
      1_800_000,
    )

    it('has clones that are spread over both hosts', async () => {
      const wanted = { name: 'spread', count: 2, spread: true, start: true }
      await taskDone(hosts.api, await hosts.api.post(`/api/v1/vms/${vm.id}/actions/clone`, wanted), BUSY_MS)
      for (const [name, machine] of [
        ['spread-1', hosts.machineOf(BRAVO)],
        ['spread-2', hosts.first],
      ] as const) {
        const isStarted = async () => {
          const { state } = await hosts.api.get<Vm>(`/api/v1/vms/${name}`)
          return state.power === 'running' && state.taskId === null
        }
        await until(`${name} has started`, isStarted, soon)
        expect((await machine.sh(`virsh -q domstate ${name}`)).output.trim()).toBe('running')
        await context.act(name, 'stop')
        await taskDone(hosts.api, await hosts.api.change('DELETE', `/api/v1/vms/${name}?deleteVolumes=true`), BUSY_MS)
      }
    }, 1_800_000)

    it('moves with a disk that only its host has, and to which its guest writes', async () => {
      await context.act(vm.id, 'stop')
      // Otherwise its next run would inherit the uptime.
      expect((await hosts.machineOf(BRAVO).sh(`virsh dumpxml ${vm.id}`)).output).not.toContain('lqxrun')
      const { id: imageId } = await context.image('mover')
      const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const }]
      vm = await context.createVm({ name: 'writer', hostId: idOf(HOST_NAME), memoryMiB: 128, disks, start: true })
      const countBlocks = 'sh echo blocks=$(($(wc -c </tmp/all)/4096))'
      let before: number
      {
        using serial = await guestConsole(context, vm)
        await serial.command(`${writeEvery(1)} echo writes=$((1))`, /writes=1/, BUSY_MS)
        const [, blocks] = await serial.command(countBlocks, BLOCKS, BUSY_MS)
        before = Number(blocks)
      }
      startedAt = await startTime()
      const { log } = await taskDone(hosts.api, await migrate(BRAVO.name, await ownPool(BRAVO.name)), BUSY_MS)
      expectDirectConnection(log)
      await expectOn(BRAVO.name)
      await expectNothingOn(hosts.first)
      using serial = await guestConsole(context, vm)
      const [, result, blocks] = await serial.command(COMPARE, /(same|differs)=(\d+)\s/, BUSY_MS)
      expect(result).toBe('same')
      expect(Number(blocks)).toBeGreaterThan(before)
    }, 1_800_000)

    it('stays with that disk when its move is cancelled, and leaves nothing on the other host', async () => {
      await interruptMigration(await ownPool(HOST_NAME), cancel)
      await expectOn(BRAVO.name)
      await expectNothingOn(hosts.first)
      expect(await uptime()).toBeGreaterThan(0)
    }, 1_200_000)

    it('keeps running through a maintenance of its host that copies local disks', async () => {
      const path = `/api/v1/hosts/${idOf(BRAVO.name)}`
      const enter = async (query: string) =>
        await taskDone(hosts.api, await hosts.api.post(`${path}/actions/enter-maintenance?${query}`), BUSY_MS)
      const before = await uptime()
      expect(await hosts.api.get(`${path}/maintenance`)).toMatchObject({ shutdowns: 1 })
      await expect(enter('moveVms=true&maxShutdowns=0')).rejects.toThrow('None was shut down')
      const isOver = async () =>
        (await hosts.list<Task>('tasks')).some(
          ({ title, status }) => title === `Exit maintenance mode on ${BRAVO.name}` && status === 'succeeded',
        )
      await until('the maintenance is taken back', isOver, soon)
      await expectOn(BRAVO.name)

      expect(await hosts.api.get(`${path}/maintenance?copyDisks=true`)).toMatchObject({ shutdowns: 0 })
      await enter('moveVms=true&copyDisks=true&maxShutdowns=0')
      await expectOn(HOST_NAME)
      await expectNothingOn(hosts.machineOf(BRAVO))
      expect(await uptime()).toBeGreaterThan(before)
      await taskDone(hosts.api, await hosts.api.post(`${path}/actions/exit-maintenance?returnVms=false`), BUSY_MS)
    }, 1_800_000)
  })
}
