import { hash } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { StandbyVm } from '../../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { until } from '../../lib/wait.ts'
import type { Accepted, BackupRequests } from '../backup-requests.ts'
import { SERVICE, waitForRestart } from '../kill-service.ts'
import { expectDisks, ModelledVm } from '../modelled-vm.ts'

const CHUNK = 256 * 1024
const PATH = '/standby-vms/shop'
const VOLUMES = '/srv/local/volumes'

/** `secondSite` returns a host of another installation that has the same target. */
export function backupStandbyStage(site: BackupRequests, poolIds: string[], secondSite: () => Promise<BackupRequests>) {
  describe('a standby VM', () => {
    let far: BackupRequests
    let vm: ModelledVm
    let source: Vm
    let backup: Awaited<ReturnType<ModelledVm['backUp']>>

    const get = (at = far) => at.context.api.get<StandbyVm>(`/api/v1${PATH}`)
    const change = (body: object) => far.context.api.change('PATCH', `/api/v1${PATH}`, body)
    const refresh = () => far.done(far.post(`${PATH}/actions/refresh`))
    const files = () => far.context.run(`find ${VOLUMES} -type f | sort`)
    const taskOf = ({ taskId }: Accepted) => far.context.api.get<Task>(`/api/v1/tasks/${taskId}`)
    const whenReady = (at: BackupRequests) =>
      until('it is ready', async () => {
        const { state } = await get(at)
        return state.status === 'ready' && state.taskId === null
      })
    const expectState = async ({ time, content }: typeof backup) => {
      const { state } = await get()
      expect(state.backupTime).toBe(time)
      await expectDisks(far, { config: state }, content)
    }
    /** Starts an update that takes several seconds, and resolves when it is writing. */
    const slowRefresh = async () => {
      const accepted = await far.post(`${PATH}/actions/refresh`)
      await until('it writes', async () => ((await taskOf(accepted)).progress?.done ?? 0) > 0)
      return accepted
    }

    beforeAll(async () => {
      far = await secondSite()
      const nics = [{ networkId: (await site.context.network('nat')).id, model: 'virtio' as const }]
      vm = await ModelledVm.create(site, poolIds, { name: 'shop', firmware: 'uefi', nics })
      source = await site.vm(vm.id)
      for (const block of [0, 20, 40, 60, 80]) await vm.write(block)
      await vm.write(4, 1)
      backup = await vm.backUp()
    })
    afterAll(async () => {
      for (const each of [site, far]) await each.removeVm(vm.id, { withAttached: true })
      expect(await files()).toBe('')
    })

    it('copies the newest backup without being asked, and keeps its volumes to itself', async () => {
      const networkMappings = [{ from: 'nat', networkId: 'uplink' }]
      await far.post('/standby-vms', { name: 'shop', backupTargetId: far.targetId, sourceVmId: vm.id, networkMappings })
      await whenReady(far)
      await expectState(backup)
      const disks = [{ volumeId: (await get()).state.disks[0]?.volumeId }]
      await expect(far.post('/vms', { name: 'thief', disks })).rejects.toThrow('belongs to the standby VM shop')
      await change({ enabled: false })
    })

    it('writes only the chunks that have changed, also of a disk that has grown', async () => {
      const before = await files()
      await vm.grow()
      await vm.discard(20, 4)
      for (const block of [41, 130]) await vm.write(block)
      const old = backup
      backup = await vm.backUp()
      // An update that read an unchanged chunk would fail.
      await using _ = await site.damage(hash('sha256', old.content[0]?.subarray(0, CHUNK) ?? ''))
      expect((await refresh()).log).toContain('Writing the changes of disk 1')
      await expectState(backup)
      expect(await files()).toBe(before)
      // Two chunks, and the tables of two overlays.
      expect((await get()).state.writtenBytes).toBeLessThan(4 * CHUNK)
    })

    it('keeps its state when an update fails, is cancelled or is killed', async () => {
      const before = await files()
      await vm.scramble()
      const next = await vm.backUp()
      {
        await using _ = await site.damage(hash('sha256', next.content[0]?.subarray(20 * CHUNK, 21 * CHUNK) ?? ''))
        await expect(refresh()).rejects.toThrow('Disk 1 of the backup cannot be read')
      }
      expect(await files()).toBe(before)
      // A standby VM skips a backup that is marked as damaged, until a verification finds it intact.
      await far.done(far.post(`/backup-targets/${far.targetId}/actions/verify`))

      await change({ bandwidthMiBps: 1 })
      const accepted = await slowRefresh()
      await far.post(`/tasks/${accepted.taskId}/actions/cancel`)
      await until('it is cancelled', async () => (await taskOf(accepted)).status === 'cancelled')
      expect(await files()).toBe(before)

      await slowRefresh()
      const pid = await far.context.run(SERVICE)
      await far.context.run(`kill -9 ${pid}`)
      await waitForRestart(far.context, pid)
      await until('the overlay is deleted', async () => (await files()) === before && !(await get()).state.taskId)
      await expectState(backup)
      expect(await far.leftovers()).toBe('')
    })

    it('is tested without network on overlays, which leaves it untouched', async () => {
      const before = await files()
      const accepted = await far.post(`${PATH}/actions/test`, {})
      const id = accepted.resourceId
      await until('it runs', async () => (await far.vm(id)).state.power === 'running')
      expect(await far.context.virsh(`domiflist ${id}`)).toBe('')
      const device = `/machine/peripheral/ua-disk-${source.config.disks[0]?.id}/virtio-backend`
      expect(await far.context.virsh(`qemu-monitor-command ${id} --hmp 'qemu-io -d ${device} "write -q 0 1M"'`)).toBe(
        '',
      )
      await expect(refresh()).rejects.toThrow('Test standby VM shop')
      await far.done(far.post(`${PATH}/actions/end-test`))
      expect((await get()).state).toMatchObject({ testVmId: null, lastTest: { status: 'unconfirmed' } })
      expect(await files()).toBe(before)
      await expectState(backup)
    })

    it('fails over in the middle of an update, with the last complete state and the identity of its source', async () => {
      await slowRefresh()
      await far.done(far.post(`${PATH}/actions/fail-over`, { update: false }))
      const started = await far.vm(vm.id)
      const nics = [{ mac: source.config.nics[0]?.mac, networkId: (await far.context.network('uplink')).id }]
      expect(started).toMatchObject({ name: 'shop', state: { power: 'running' }, config: { firmware: 'uefi', nics } })
      await expectDisks(far, started, backup.content)
      expect((await far.context.api.call('GET', `/api/v1${PATH}`)).status).toBe(404)
    })

    if (process.env.FULL !== '1') return
    it('takes the VM back to the first site, with what it has written since', async () => {
      await site.removeVm(vm.id)
      const moved = vm.on(far, backup.content)
      await moved.backUp()
      await site.post('/standby-vms', {
        name: 'shop',
        backupTargetId: site.targetId,
        sourceVmId: vm.id,
        enabled: false,
      })
      await site.done(site.post(`${PATH}/actions/refresh`))
      await moved.write(7)
      await moved.power(false)
      const last = await moved.backUp()
      await site.done(site.post(`${PATH}/actions/fail-over`, { update: true }))
      await expectDisks(site, await site.vm(vm.id), last.content)
    })
  })
}
