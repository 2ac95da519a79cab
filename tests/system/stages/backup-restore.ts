import { hash } from 'node:crypto'
import { beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { until } from '../../lib/wait.ts'
import type { BackupRequests } from '../backup-requests.ts'
import { expectDisks, ModelledVm } from '../modelled-vm.ts'

const CHUNK = 256 * 1024

/** Of the UEFI variables and the state of the TPM. */
const firmwareFiles = ({ id }: Pick<Vm, 'id'>) =>
  `/var/lib/libvirt/qemu/nvram/${id}_VARS.fd /var/lib/libvirt/swtpm/${id}/tpm2/tpm2-00.permall`
const firmwareOf = async ({ context }: BackupRequests, vm: Vm) =>
  (await context.run(`sha256sum ${firmwareFiles(vm)}`)).match(/\b\w{64}\b/g)

/** A VM with two disks, UEFI and a TPM is restored. `blankHost` boots a new host, and adds the same target to it. */
export function backupRestoreStage(
  backups: BackupRequests,
  poolIds: string[],
  blankHost: () => Promise<BackupRequests>,
) {
  describe('a restore', () => {
    const { context } = backups
    let vm: ModelledVm
    let original: Vm
    let backup: Awaited<ReturnType<ModelledVm['backUp']>>
    let firmware: unknown

    beforeAll(async () => {
      const nics = [{ networkId: (await context.network('nat')).id, model: 'virtio' as const }]
      vm = await ModelledVm.create(backups, poolIds, { name: 'restored', firmware: 'uefi', tpm: true, nics })
      await vm.power(true)
      await context.act(vm.id, 'pause')
      for (const disk of [0, 1]) await vm.write(4, disk)
      original = await backups.vm(vm.id)
      firmware = await firmwareOf(backups, original)
      backup = await vm.backUp()
      await vm.power(false)
    })

    it('changes nothing when the backup is damaged', async () => {
      const before = await context.poolFiles()
      const chunk = hash('sha256', backup.content[1]?.subarray(CHUNK, 2 * CHUNK) ?? '')
      await using _ = await backups.damage(chunk)
      await expect(backups.restore(backup, { replaceVmId: vm.id })).rejects.toThrow(
        'Disk 2 of the backup cannot be read',
      )
      expect((await backups.vm(vm.id)).config).toEqual(original.config)
      expect(await context.poolFiles()).toEqual(before)
    })

    it('finds the target healthy again once its file is recovered', async () => {
      await backups.done(backups.post(`/backup-targets/${backups.targetId}/actions/verify`))
    })

    it('replaces one disk', async () => {
      for (const disk of [0, 1]) await vm.write(8, disk)
      const diskIds = original.config.disks.slice(1).map(({ id }) => id)
      const restored = await backups.restore(backup, { replaceVmId: vm.id, diskIds })
      await expectDisks(backups, restored, [...vm.disks.slice(0, 1), ...backup.content.slice(1)])
      expect((await context.api.call('GET', `/api/v1/volumes/${original.config.disks[1]?.volumeId}`)).status).toBe(404)
    })

    it('replaces a VM that has lost a disk and its firmware state', async () => {
      await context.run(`rm ${firmwareFiles(vm)} ${(await vm.volume()).state.files[0]}`)
      const restored = await backups.restore(backup, { replaceVmId: vm.id })
      await expectDisks(backups, restored, backup.content)
      expect(restored.config.disks.map(({ poolId }) => poolId)).toEqual(poolIds)
      expect(await firmwareOf(backups, restored)).toEqual(firmware)
      await vm.power(true)
      expect(await context.virsh(`domblklist ${vm.id}`)).toContain(restored.config.disks[0]?.volumeId)
      await backups.removeVm(vm.id)
    })

    it('brings it back on a blank host, from the address and the passphrase of the target', async () => {
      const blank = await blankHost()
      const found = await until('it is listed', async () => (await blank.list(vm.id))[0])
      await expect(blank.restore(found, { identity: 'takeover' })).rejects.toThrow('This host has no pool')
      const restored = await blank.restore(found, { identity: 'takeover', poolId: await blank.localPoolId() })
      const nics = [{ mac: original.config.nics[0]?.mac, networkId: (await blank.context.network('nat')).id }]
      expect(restored).toMatchObject({ id: vm.id, name: original.name, config: { tpm: true, nics } })
      await expectDisks(blank, restored, backup.content)
      expect(await firmwareOf(blank, restored)).toEqual(firmware)
      await blank.context.act(vm.id, 'start')
      await blank.removeVm(vm.id, { withAttached: true })
      expect(await blank.leftovers()).toBe('')
    })
  })
}
