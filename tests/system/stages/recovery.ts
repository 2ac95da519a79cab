import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { FailoverCapacity } from '../../../mgmt/src/cluster/placement/failover-capacity.schema.ts'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Alert } from '../../../mgmt/src/model/alerts/alert.schema.ts'
import type { FailoverState } from '../../../mgmt/src/model/members/failover.schema.ts'
import type { Vm, VmCreate } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { files } from '../../../mgmt/src/vms/domain-xml/spec.ts'
import type { VmRecoveryPreview } from '../../../mgmt/src/vms/failover/recovery.schema.ts'
import type { Snapshot } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, StageContext } from '../context.ts'
import { FENCING_FAULTS } from '../guard.ts'
import { guestConsole } from '../guest-console.ts'
import type { Machine } from '../machine.ts'
import { BRAVO, BUSY_MS, type NfsExport, soon, type ThreeHosts } from '../three-hosts.ts'

const HIGH_AVAILABILITY = '/api/v1/cluster/high-availability'
const CAPACITY = '/api/v1/cluster/failover-capacity'
const TEST_MS = 1_200_000
const DELAY_SECONDS = 4
const often = { ...soon, everyMs: 300 }

/** What this stage makes the hosts log as errors. */
export const RECOVERY_FAULTS = [
  ...FENCING_FAULTS,
  // The migration during which the link fails.
  /^libvirtd: .*keepalive timeout/,
  // The merge that is made to fail.
  /block-commit.*Permission denied/s,
]

/** The guard kills QEMU in the middle of a migration, and libvirt reports whichever step of its cleanup fails then. */
const KILLED_BY_GUARD = /^libvirtd: /

type Accepted = { taskId: string }

/** What high availability does for VMs, on two hosts. Bravo is isolated once, then powered off, and returns. */
export function recoveryStage(hosts: ThreeHosts, tolerate: (fault: RegExp) => void): void {
  describe('recovery of VMs', () => {
    const context = new StageContext()
    const vms = new Map<string, Vm>()
    const ids = { alpha: '', bravo: '', pool: '' }
    let nfs: NfsExport
    let firmwareOfSpare: string

    const bravo = () => hosts.machineOf(BRAVO)
    const vm = (name: string) => vms.get(name) ?? expect.fail(`${name} was not created`)
    const pathOf = (name: string) => `/api/v1/vms/${vm(name).id}`
    const stateOf = async (name: string) => (await hosts.api.get<Vm>(pathOf(name))).state
    const run = async (machine: Machine, command: string) => {
      const { code, output } = await machine.sh(command, BUSY_MS)
      expect(code, `${command}: ${output}`).toBe(0)
      return output.trim()
    }
    const processOf = async (machine: Machine, name: string) =>
      (await machine.sh(`pgrep -f '^[^ ]*qemu.*${vm(name).id}'`)).output.trim()
    const firmwareOn = (machine: Machine, { id }: Vm) =>
      run(machine, `sha256sum ${files.uefiVariables(id)} ${files.tpmState(id)}`)
    const create = async (name: string, more: Partial<VmCreate> = {}) => {
      const disks = [{ sizeGiB: 1, poolId: ids.pool, bus: 'virtio' as const }]
      vms.set(name, await context.createVm({ name, hostId: ids.bravo, memoryMiB: 64, disks, start: true, ...more }))
    }
    const untilState = (name: string, wanted: Partial<Vm['state']>) =>
      expect
        .poll(() => stateOf(name), { timeout: 2 * BUSY_MS, interval: 300 })
        .toMatchObject({ taskId: null, ...wanted })
    const localPoolOf = async (hostId: string) =>
      (await hosts.list<Pool>('pools')).find(({ config }) => !config.shared && config.hostId === hostId)?.id
    const preview = () => hosts.api.get<VmRecoveryPreview>(`/api/v1/cluster/members/${ids.bravo}/vm-recovery`)
    const previewOf = async (name: string) => (await preview()).vms.find(each => each.name === name)
    const recover = (names: readonly string[], more: object = {}) =>
      hosts.api.call<Accepted & { message: string }>(
        'POST',
        `/api/v1/cluster/members/${ids.bravo}/actions/recover-vms`,
        {
          body: { vmIds: names.map(name => vm(name).id), ...more },
        },
      )
    const alertAbout = (title: string) =>
      until(
        `the alert "${title}" is raised`,
        async () => (await hosts.list<Alert>('alerts')).find(alert => alert.title === title),
        soon,
      )

    beforeAll(async () => {
      const { api } = hosts
      Object.assign(context, { api, machine: hosts.first, taskMs: BUSY_MS })
      for (const { id, state } of await hosts.list<Vm>('vms'))
        if (state.power === 'running') await context.act(id, 'stop')
      ids.alpha = (await hosts.named<Host>('hosts', HOST_NAME)).id
      ids.bravo = (await hosts.named<Host>('hosts', BRAVO.name)).id
      nfs = await hosts.startNfs('recovery')
      await taskDone(api, await api.post('/api/v1/pools', { name: 'recovery', source: nfs.source }), BUSY_MS)
      const pool = () => hosts.named<Pool>('pools', 'recovery')
      const isThere = async () => (await pool()).state.hosts?.filter(({ status }) => status === 'online').length === 2
      await until('both hosts use the pool', isThere, often)
      ids.pool = (await pool()).id
      await api.change('PATCH', HIGH_AVAILABILITY, { enabled: true })
    }, TEST_MS)
    afterAll(async () => await nfs?.stop())

    it('protects VMs in a shared pool', { timeout: TEST_MS }, async () => {
      await Promise.all([create('exposed', { hostId: ids.alpha }), create('crasher')])
      await untilState('crasher', { highAvailability: { protected: true, reason: null } })
      // Its host is the only voter.
      const reason = expect.stringContaining('loses quorum')
      await untilState('exposed', { highAvailability: { protected: false, eligible: true, reason } })
    })

    it('admission control refuses a start that needs the reserved memory', { timeout: TEST_MS }, async () => {
      const { config, state } = await hosts.api.get<FailoverCapacity>(CAPACITY)
      expect([config.admissionControl, state.problem]).toEqual([false, null])
      expect(state.usedMiB + state.reservedMiB + state.availableMiB).toBeCloseTo(state.totalMiB, -1)
      await hosts.api.change('PATCH', CAPACITY, { admissionControl: true })
      await create('large', { memoryMiB: state.availableMiB + 128, start: false })
      const refused = await hosts.api.call('POST', `${pathOf('large')}/actions/start`)
      expect(refused).toMatchObject({ status: 409, body: { message: expect.stringContaining('and bravo failed') } })
      await context.deleteVm(vm('large').id)
    })

    it('a VM that panics or is killed restarts three times, then on another host', { timeout: TEST_MS }, async () => {
      const panic = `virsh -q qemu-monitor-command ${vm('crasher').id} --hmp 'o /b 0x505 1'`
      for (const how of ['panic', 'kill', 'kill', 'kill']) {
        await untilState('crasher', { power: 'running', hostName: BRAVO.name })
        const pid = await processOf(bravo(), 'crasher')
        await bravo().sh(how === 'panic' ? panic : `kill -KILL ${pid}`)
        // On the other host, it may get the same process id.
        const isReplaced = async () =>
          ![pid, ''].includes(await processOf(bravo(), 'crasher')) || (await processOf(hosts.first, 'crasher')) !== ''
        await until('it runs again', isReplaced, often)
      }
      await untilState('crasher', { power: 'running', hostName: HOST_NAME })
      expect(await processOf(bravo(), 'crasher')).toBe('')
      await context.act(vm('crasher').id, 'stop')
    })

    // Early, because its alert is raised only after a while.
    it('a local disk ends the protection of a VM', { timeout: TEST_MS }, async () => {
      const { hostId } = (await hosts.api.get<Vm>(pathOf('exposed'))).state
      const disk = { sizeGiB: 1, poolId: await localPoolOf(hostId) }
      await taskDone(hosts.api, await hosts.api.post(`${pathOf('exposed')}/disks?acceptLoss=failover`, disk), BUSY_MS)
      const reason = expect.stringContaining('shared pool')
      await untilState('exposed', { highAvailability: { protected: false, reason } })
    })

    it('bravo has VMs of every sort', { timeout: TEST_MS }, async () => {
      const { api } = hosts
      const { id: imageId } = await uploadImage(api, { name: 'traveller', kind: 'disk', path: GUESTS.disk })
      await create('traveller', { memoryMiB: 128, disks: [{ sizeGiB: 1, imageId, bus: 'virtio', poolId: ids.pool }] })
      await create('spare', { firmware: 'uefi', tpm: true, memoryMiB: 256, autostart: true })
      await create('application', { startOrder: { position: 2, delaySeconds: 0 } })
      await create('database', { startOrder: { position: 1, delaySeconds: DELAY_SECONDS } })
      await create('excluded', { restartElsewhere: false, autostart: true })
      await create('golden', { template: true, start: false })
      await create('local', {
        disks: [{ sizeGiB: 1, bus: 'virtio', poolId: await localPoolOf(ids.bravo) }],
        start: false,
      })
      await create('merging')

      const snapshots = `${pathOf('merging')}/snapshots`
      const base = await run(bravo(), `virsh -q domblklist ${vm('merging').id} | awk '$1 == "vda" { print $2 }'`)
      await taskDone(api, await api.post(snapshots, { name: 'old' }), BUSY_MS)
      const [snapshot] = (await api.get<{ items: Snapshot[] }>(snapshots)).items
      await run(bravo(), `chmod a-w ${base}`)
      const { body } = await api.call<Accepted>('DELETE', `${snapshots}/${snapshot?.id}`)
      expect((await taskEnd(api, body.taskId, BUSY_MS)).status).toBe('failed')
      await run(bravo(), `chmod u+w ${base}`)

      const firstState = await firmwareOn(bravo(), vm('spare'))
      await context.act(vm('spare').id, 'reset')
      await until(
        'its firmware has written',
        async () => (await firmwareOn(bravo(), vm('spare'))) !== firstState,
        often,
      )
      await context.act(vm('spare').id, 'stop')
      firmwareOfSpare = await firmwareOn(bravo(), vm('spare'))
      await until('it is known to be off', async () => (await previewOf('spare'))?.mayBeRunning === false, often)
      expect(await recover(['spare'])).toMatchObject({
        status: 409,
        body: { message: expect.stringContaining('online') },
      })

      using serial = await guestConsole(context, vm('traveller'))
      await serial.command('write before the failure', /stored/, BUSY_MS)
      const protectedVms = async () =>
        (await api.get<FailoverState>(HIGH_AVAILABILITY)).hosts.find(({ id }) => id === ids.bravo)?.vms
      await until('its lease has four VMs', async () => (await protectedVms()) === 4, often)
    })

    it('of an isolated host, only VMs that cannot be running are recovered', { timeout: TEST_MS }, async () => {
      tolerate(KILLED_BY_GUARD)
      // So slow that the migration is still under way when the link fails.
      await run(bravo(), `virsh -q migrate-setspeed ${vm('traveller').id} 1`)
      const move = { hostId: ids.alpha, live: true }
      const { taskId } = await hosts.api.post<Accepted>(`${pathOf('traveller')}/actions/migrate`, move)
      const isSending = async () => ((await hosts.api.get<Task>(`/api/v1/tasks/${taskId}`)).progress?.done ?? 0) > 0
      await until('it is being sent', isSending, often)
      await bravo().setLink(false)

      await until('bravo does not respond', async () => (await preview()).problem === null, soon)
      expect(await previewOf('local')).toMatchObject({
        targetId: null,
        reason: expect.stringContaining('Only its host'),
      })
      expect(await previewOf('excluded')).toMatchObject({ mayBeRunning: true, targetName: HOST_NAME })
      expect(await recover(['excluded'])).toMatchObject({ status: 409 })
      await taskDone(hosts.api, (await recover(['spare', 'golden'])).body, BUSY_MS)
      for (const name of ['spare', 'golden'])
        await untilState(name, { hostName: HOST_NAME, power: 'off', problem: null })
      expect(await firmwareOn(hosts.first, vm('spare'))).toBe(firmwareOfSpare)
    })

    it('protected VMs fail over in their order, also during a merge or a migration', { timeout: TEST_MS }, async () => {
      tolerate(KILLED_BY_GUARD)
      const names = ['database', 'application', 'merging', 'traveller']
      for (const name of names) await untilState(name, { hostName: HOST_NAME, power: 'running' })
      const startOf = async (name: string) => Date.parse((await stateOf(name)).startedAt ?? '')
      expect((await startOf('application')) - (await startOf('database'))).toBeGreaterThanOrEqual(DELAY_SECONDS * 1000)
      const snapshots = async () => (await hosts.api.get<{ items: Snapshot[] }>(`${pathOf('merging')}/snapshots`)).items
      await until('the merge is completed', async () => (await snapshots()).length === 0, often)
      using serial = await guestConsole(context, vm('traveller'))
      expect((await serial.command('read', /note=(.*)[\r\n]/, BUSY_MS))[1]).toContain('before the failure')
    })

    it('an unprotected VM is recovered once its host is off, and stays there', { timeout: TEST_MS }, async () => {
      expect(await processOf(bravo(), 'excluded')).not.toBe('')
      await bravo().off()
      await taskDone(hosts.api, (await recover(['excluded'], { confirmName: BRAVO.name, start: true })).body, BUSY_MS)
      await untilState('excluded', { hostName: HOST_NAME, power: 'running' })

      const since = new Date().toISOString()
      await bravo().setLink(true)
      await hosts.boot(BRAVO)
      await hosts.allOnline()
      const left = async () => {
        const defined = await run(bravo(), 'virsh -q list --all --uuid')
        return [...vms.values()].filter(({ id }) => defined.includes(id)).map(({ name }) => name)
      }
      await expect.poll(left, { timeout: BUSY_MS, interval: 500 }).toEqual(['local'])
      const starts = (await hosts.list<Task>('tasks')).filter(
        task => task.kind === 'vm.start' && task.createdAt > since,
      )
      expect(starts).toEqual([])
      await untilState('excluded', { hostName: HOST_NAME, power: 'running' })
    })

    it('alerts report the crash and the lost protection', { timeout: TEST_MS }, async () => {
      const { message } = await alertAbout('exposed is no longer protected by high availability')
      expect(message).toContain('Move it to a shared pool.')
      await alertAbout('High availability restarted crasher')
    })
  })
}
