import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool, Volume } from '../../../mgmt/src/storage/storage.schema.ts'
import { mountPointOf } from '../../../mgmt/src/storage/types/mount-point.ts'
import type { SnapshotList } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { emptyBin } from '../../lib/recycle-bin.ts'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import type { Machine } from '../machine.ts'
import { BRAVO, BUSY_MS, type NfsExport, type ThreeHosts } from '../three-hosts.ts'

type Accepted = { taskId: string }

const often = { deadlineMs: BUSY_MS, everyMs: 200 }
const KILL = 'systemctl kill --signal=KILL limiquantixd.service'
/** The guest writes each word to the first sector, and to one of its own. Each is in another cluster of qcow2. */
const SECTORS = { last: 1_000_000, one: 1_001_000, two: 1_002_000, three: 1_003_000 }

/** A VM with two snapshots in a local pool migrates between two hosts, and at last to a shared pool. Leaves only an image. */
export function migratingSnapshotsStage(hosts: ThreeHosts): void {
  describe('a VM with snapshots on local storage', () => {
    const context = new StageContext()
    let vm: Vm
    let nfs: NfsExport | undefined
    const post = (action: string, body: object = {}) => hosts.api.post<Accepted>(`/api/v1/vms/${vm.id}/${action}`, body)
    const done = async (accepted: Promise<Accepted>) => await taskDone(hosts.api, await accepted, BUSY_MS)
    const volume = () => hosts.api.get<Volume>(`/api/v1/volumes/${vm.config.disks[0]?.volumeId}`)
    const run = async (machine: Machine, command: string) => {
      const { code, output } = await machine.sh(command, BUSY_MS)
      expect(code, output).toBe(0)
      return output.trim()
    }
    const destination = async (name: string) => {
      const { id: hostId } = await hosts.named<Host>('hosts', name)
      const pools = await hosts.list<Pool>('pools')
      return { hostId, poolId: pools.find(({ config }) => config.hostId === hostId && !config.shared)?.id }
    }
    const snapshotPath = async (name: string) => {
      const { items } = await hosts.api.get<SnapshotList>(`/api/v1/vms/${vm.id}/snapshots`)
      return `snapshots/${items.find(snapshot => snapshot.name === name)?.id}`
    }
    const revert = async (name: string) =>
      await done(post(`${await snapshotPath(name)}/actions/revert`, { discardCurrentState: true }))

    const write = async (word: keyof typeof SECTORS) => {
      using serial = await guestConsole(context, vm)
      const put = `printf ${word} | dd of=/dev/vda seek=$n conv=sync,fsync 2>/dev/null`
      await serial.command(`sh for n in ${SECTORS.last} ${SECTORS[word]}; do ${put}; done; echo ok=$?`, /ok=0/, BUSY_MS)
    }
    const readByGuest = async () => {
      using serial = await guestConsole(context, vm)
      const get = 'dd if=/dev/vda skip=$n count=1 iflag=direct 2>/dev/null | tr -dc a-z; echo'
      const command = `sh echo "<"$(for n in ${Object.values(SECTORS).join(' ')}; do ${get}; done)">."`
      return (await serial.command(command, /<([a-z ]*)>\./, BUSY_MS))[1]
    }
    const readOnHost = async (machine: Machine) => {
      const reads = Object.values(SECTORS).map(sector => `-c 'read -v ${sector * 512} 16'`)
      const dump = await run(machine, `qemu-io -r -U -f qcow2 ${reads.join(' ')} ${(await volume()).state.files[0]}`)
      return dump.match(/\b(one|two|three)\b/g)?.join(' ')
    }

    /** Layers of the volume, and temporary files. */
    const filesOn = (machine: Machine, pool = '/srv/local') =>
      run(machine, `find ${pool} -ignore_readdir_race -path '*/uploads/*' -o -name '${vm.config.disks[0]?.volumeId}*'`)
    const expectNothingOn = async (machine: Machine, pool?: string) =>
      await expect.poll(() => filesOn(machine, pool), { timeout: BUSY_MS, interval: 200 }).toBe('')

    beforeAll(async () => {
      context.machine = hosts.first
      context.api = hosts.api
      context.taskMs = BUSY_MS
      const { id: imageId } = await uploadImage(hosts.api, { name: 'layered', kind: 'disk', path: GUESTS.disk })
      const { hostId } = await destination(HOST_NAME)
      const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const }]
      vm = await context.createVm({ name: 'layered', hostId, memoryMiB: 128, disks, start: true })
      for (const name of ['one', 'two'] as const) {
        await write(name)
        await done(post('snapshots', { name }))
      }
      await write('three')
    }, 2 * BUSY_MS)
    afterAll(async () => await nfs?.stop())

    it.each([
      ['is cancelled', 'cancelled'],
      ['loses the service of its target', 'failed'],
    ])('stays, and leaves no layer on the other host, when its migration %s', async (_, status) => {
      const bravo = hosts.machineOf(BRAVO)
      const speed = await run(hosts.first, `virsh -q migrate-getspeed ${vm.id}`)
      // At full speed, it could be over before the test acts.
      await run(hosts.first, `virsh -q migrate-setspeed ${vm.id} 1`)
      const { taskId } = await post('actions/migrate', { ...(await destination(BRAVO.name)), live: true })
      await until('its memory is being sent', async () => (await bravo.sh(`virsh domstate ${vm.id}`)).code === 0, often)
      expect((await filesOn(bravo)).match(/\.\d\.qcow2/g)).toHaveLength(3)
      await (status === 'failed' ? bravo.sh(KILL) : hosts.api.post(`/api/v1/tasks/${taskId}/actions/cancel`))
      expect((await taskEnd(hosts.api, taskId, BUSY_MS)).status).toBe(status)
      await run(hosts.first, `virsh -q migrate-setspeed ${vm.id} ${speed}`)
      await expectNothingOn(bravo)
      await hosts.allOnline()
      expect(await readByGuest()).toBe('three one two three')
    })

    it('is live migrated with its data, and can be reverted at once', async () => {
      await done(post('actions/migrate', { ...(await destination(BRAVO.name)), live: true }))
      await done(post('snapshots', { name: 'three' }))
      expect(await readByGuest()).toBe('three one two three')
      await expectNothingOn(hosts.first)
      const [, top] = (await volume()).state.files
      // The mirror has copied only what was written since the last snapshot.
      expect(Number(await run(hosts.machineOf(BRAVO), `du -k ${top} | cut -f1`))).toBeLessThan(8192)
      await revert('one')
      expect(await readByGuest()).toBe('one one')
    })

    it('is migrated while it is off, with the snapshots of another branch', async () => {
      await context.act(vm.id, 'stop')
      await done(post('actions/migrate', await destination(HOST_NAME)))
      await expectNothingOn(hosts.machineOf(BRAVO))
      expect(await readOnHost(hosts.first)).toBe('one one')
      await revert('two')
      expect(await readOnHost(hosts.first)).toBe('two one two')
    })

    it('is live migrated to a shared pool, after an attempt during which its service was killed', async () => {
      nfs = await hosts.startNfs('migrating-snapshots')
      await done(hosts.api.post('/api/v1/pools', { name: 'layers', source: nfs.source }))
      const isShared = ({ name, state }: Pool) =>
        name === 'layers' && state.hosts?.filter(({ status }) => status === 'online').length === 2
      const pool = await until('both hosts use it', async () => (await hosts.list<Pool>('pools')).find(isShared), often)
      const directory = mountPointOf(pool.id)
      const to = { hostId: (await destination(BRAVO.name)).hostId, poolId: pool.id, live: true }
      await context.act(vm.id, 'start')

      await post('actions/migrate', { ...to, bandwidthMiBPerSecond: 0.01 })
      await until('a layer is being sent', async () => (await filesOn(hosts.first, directory)) !== '', often)
      await hosts.first.sh(KILL)
      const isRecovered = async () => {
        const tasks = await hosts.list<Task>(`tasks?target=${vm.id}&status=succeeded`)
        return tasks.some(({ kind }) => kind === 'volume.move')
      }
      await until('the next service has aborted the move', isRecovered, often)
      await expectNothingOn(hosts.first, directory)
      expect(await filesOn(hosts.first)).not.toContain('uploads')
      await hosts.allOnline()

      await done(post('actions/migrate', to))
      await context.act(vm.id, 'stop')
      await expectNothingOn(hosts.first)
      expect(await readOnHost(hosts.machineOf(BRAVO))).toBe('two one two')
      const merging = await hosts.api.call<Accepted>('DELETE', `/api/v1/vms/${vm.id}/${await snapshotPath('two')}`)
      await taskDone(hosts.api, merging.body, BUSY_MS)
      await revert('three')
      expect(await readOnHost(hosts.machineOf(BRAVO))).toBe('three one two three')

      await done(hosts.api.change('DELETE', `/api/v1/vms/${vm.id}?deleteVolumes=true`))
      await emptyBin(hosts.api)
      await expectNothingOn(hosts.first, directory)
      const removal = await hosts.api.change<Accepted | undefined>('DELETE', `/api/v1/pools/${pool.id}`)
      if (removal?.taskId !== undefined) await taskDone(hosts.api, removal, BUSY_MS)
    })
  })
}
