import { describe, expect, it } from 'vitest'
import type { Replication } from '../../mgmt/src/disaster-recovery/replication/replication.schema.ts'
import type { Vm } from '../../mgmt/src/vms/vm.schema.ts'
import { HOST_NAME, type StageContext } from './context.ts'
import { countOn, countOnReplica, keepsCounting, runTask, startCountingGuest, stateOf } from './counting-guest.ts'
import { plugDisk } from './plugged-disk.ts'
import { onSavedHost } from './suite.ts'

const SLOW_MS = 900_000

/** What containers lack: raw volumes on block devices, and a QEMU under AppArmor. */
function lvmReplicationStage(context: StageContext): void {
  context.taskMs = SLOW_MS
  let vm: Vm
  let id: string

  /** Returns why whole disks were read. */
  const cycle = async () => {
    await runTask(context, `/replications/${id}/actions/run`)
    return (await stateOf(context, id)).lastCycle?.reason
  }
  const volumeIds = async () => (await context.vm(vm.name)).config.disks.map(({ volumeId }) => volumeId)

  describe('a writing guest that is replicated from one LVM-thin pool to another', { timeout: 2 * SLOW_MS }, () => {
    it('is copied once, and then sends its changes', async () => {
      for (const name of ['thin-a', 'thin-b']) {
        const disk = await plugDisk(context, name, 3072, name === 'thin-a' ? {} : { beside: 'thin-a' })
        await runTask(context, '/pools', { name, source: { type: 'lvm-thin', disks: [disk.id] } })
      }
      vm = await startCountingGuest(context, 'counter', { poolId: 'thin-a', ticks: 18 })
      await keepsCounting(context, vm)
      const body = { name: vm.name, vmId: vm.id, targetHost: HOST_NAME, targetPool: 'thin-b', enabled: false }
      id = (await context.api.post<Replication>('/api/v1/replications', body)).id
      expect(await cycle()).toContain('first copy')
      const written = await keepsCounting(context, vm)
      expect(await cycle()).toBeNull()
      expect(await countOnReplica(context, id)).toBeGreaterThanOrEqual(written)
    })

    it('is tracked across a stop, and fails over with its last write', async () => {
      await keepsCounting(context, vm)
      await context.act(vm.id, 'stop')
      const before = await volumeIds()
      const last = await countOn(context, before)
      expect(await cycle()).toBeNull()
      await runTask(context, `/standby-vms/${id}/actions/fail-over`, { update: false, start: false })
      expect(await volumeIds()).not.toEqual(before)
      expect(await countOn(context, await volumeIds())).toBe(last)
    })
  })
}

onSavedHost({ title: 'a host with two pools', name: 'replication-lvm', stages: [lvmReplicationStage] })
