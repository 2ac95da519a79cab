import { describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { DeletedItem } from '../../../mgmt/src/storage/bin/bin.schema.ts'
import { type Accepted, BackupRequests } from '../backup-requests.ts'
import type { StageContext } from '../context.ts'
import { expectDisks, ModelledVm } from '../modelled-vm.ts'
import { poolRequests } from '../pool-requests.ts'

interface Options {
  /** The names of the pools. The VM has a disk in each. */
  pools: readonly string[]
  /** Comes between each action and its undo, and resolves when the pools are online again. */
  interrupt(): Promise<void>
  /** The names of all files, logical volumes and images in those pools. */
  contents(): Promise<string>
}

/** Each action that the recycle bin can undo, on real volumes. */
export function undoStage(context: StageContext, { pools, interrupt, contents }: Options): void {
  const backups = new BackupRequests(context)
  const { pool, itemsOf } = poolRequests(context)
  const remove = async (path: string) =>
    backups.done((await context.api.ok<Accepted>('DELETE', `/api/v1${path}`, { headers: { 'if-match': '*' } })).body)
  const undo = async (resourceId: string) => {
    const item = (await itemsOf<DeletedItem>('/deleted-items')).find(({ config }) => config.resourceId === resourceId)
    await backups.done(backups.post(`/deleted-items/${item?.id}/actions/restore`, {}))
  }

  describe('the recycle bin', { timeout: 1_200_000 }, () => {
    let vm: ModelledVm
    const volumeIds = new Set<string>()
    const identity = async () => {
      const { id, config, state }: Vm = await backups.vm(vm.id)
      for (const { volumeId } of config.disks) volumeIds.add(volumeId)
      const snapshots = (await itemsOf<{ id: string }>(`/vms/${id}/snapshots`)).map(each => each.id)
      return { disks: config.disks, nics: config.nics, protections: state.protections, snapshots }
    }
    const tpm = () => context.run(`sha256sum /var/lib/libvirt/swtpm/${vm.id}/tpm2/tpm2-00.permall`)
    const expectData = async () => {
      await vm.power(true)
      await expectDisks(backups, await backups.vm(vm.id), vm.disks)
      await vm.writeElsewhere()
    }

    it('returns deleted disks to a running VM', async () => {
      const poolIds = await Promise.all(pools.map(async name => (await pool(name)).id))
      const nics = [{ networkId: (await context.network('nat')).id, model: 'virtio' as const }]
      vm = await ModelledVm.create(backups, poolIds, { name: 'ledger', firmware: 'uefi', tpm: true, nics })
      await backups.addTarget()
      await backups.post('/security-groups', { name: 'closed', vmIds: [vm.id] })
      const job = { name: 'yearly', backupTargetId: backups.targetId, vmIds: [vm.id], schedule: { every: 'week' } }
      await backups.post('/backup-jobs', job)
      await expectData()
      const before = await identity()
      // No guest is there to release a device.
      await vm.power(false)
      for (const { id } of before.disks.toReversed()) await remove(`/vms/${vm.id}/disks/${id}?deleteVolume=true`)
      await interrupt()
      await vm.power(true)
      for (const { volumeId } of before.disks) await undo(volumeId)
      await expectData()
      expect(await identity()).toEqual(before)
    })

    it('undoes a restore in place', async () => {
      const backup = await backups.backUp(vm.id)
      const saved = vm.copy()
      await vm.writeElsewhere()
      await vm.power(false)
      const [before, state] = [await identity(), await tpm()]
      await backups.restore(backup, { replaceVmId: vm.id })
      await vm.power(true)
      await expectDisks(backups, await backups.vm(vm.id), saved)
      await identity()
      await vm.power(false)
      await interrupt()
      await undo(vm.id)
      expect([await identity(), await tpm()]).toEqual([before, state])
      await expectData()
    })

    it('undoes a revert', async () => {
      const snapshot = await vm.snapshot()
      await vm.writeElsewhere()
      await vm.power(false)
      const state = await tpm()
      await backups.done(backups.post(`${snapshot}/actions/revert`, {}))
      await interrupt()
      await backups.done(backups.post(`/vms/${vm.id}/snapshots/${(await identity()).snapshots[1]}/actions/revert`, {}))
      expect(await tpm()).toBe(state)
      await expectData()
    })

    it('brings a VM back with its volumes, snapshots, TPM and protections', async () => {
      await vm.power(false)
      const [before, state] = [await identity(), await tpm()]
      expect(before.protections).toEqual(['backup', 'filter'])
      await remove(`/vms/${vm.id}`)
      for (const { volumeId } of before.disks) await remove(`/volumes/${volumeId}`)
      expect([await itemsOf('/volumes'), await context.virsh('list --all --name')]).toEqual([[], ''])
      await interrupt()
      await undo(vm.id)
      await expect.poll(identity).toEqual(before)
      expect(await tpm()).toBe(state)
      await expectData()
      await vm.power(false)
      await vm.revert([...vm.snapshots.keys()][0] ?? '')
      await expectData()
    })

    it('leaves nothing in the pools once it is purged', async () => {
      const left = async () => {
        const names = (await contents()).replaceAll('-', '')
        return [...volumeIds].filter(id => names.includes(id.replaceAll('-', '')))
      }
      await vm.power(false)
      expect(await left()).toHaveLength(2 * pools.length)
      await context.deleteVmAndVolumes(vm.id)
      expect(await left()).toEqual([])
    })
  })
}
