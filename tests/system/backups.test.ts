import { expect, it } from 'vitest'
import { BackupRequests } from './backup-requests.ts'
import type { StageContext } from './context.ts'
import { expectDisks, ModelledVm } from './modelled-vm.ts'
import { plugDisk } from './plugged-disk.ts'
import { backupFilesStage } from './stages/backup-files.ts'
import { backupUsbStage } from './stages/backup-usb.ts'
import { onSavedHost } from './suite.ts'

const SLOW_MS = 900_000

/** What containers lack: AppArmor, the namespaces of QEMU, and logical volumes. */
function confinedBackupsStage(context: StageContext): void {
  const backups = new BackupRequests(context)
  let vm: ModelledVm
  let backup: Awaited<ReturnType<ModelledVm['backUp']>>

  it('backs up a VM with disks in local storage and in a thin pool', { timeout: SLOW_MS }, async () => {
    const source = { type: 'lvm-thin', disks: [(await plugDisk(context, 'backups-thin', 3072)).id] }
    const thin = await backups.done(backups.post('/pools', { name: 'thin', source }))
    await backups.addTarget()
    vm = await ModelledVm.create(backups, [await backups.localPoolId(), thin.id], { name: 'confined' })
    await vm.write(4)
    expect((await backups.backUp(vm.id)).read).toBe('all, all')
  })

  it('reads only the changes while it runs', { timeout: SLOW_MS }, async () => {
    await vm.power(true)
    await context.act(vm.id, 'pause')
    expect((await backups.backUp(vm.id)).read).toBe('the changed, all')
    for (const disk of [0, 1]) await vm.write(8, disk)
    backup = await vm.backUp()
    expect(backup.read).toBe('the changed, the changed')
  })

  it('restores it in place, and starts a copy from the backup', { timeout: SLOW_MS }, async () => {
    await vm.write(12, 1)
    await vm.power(false)
    await expectDisks(backups, await backups.restore(backup, { replaceVmId: vm.id }), backup.content)
    const copy = await backups.restore(backup, { name: 'instant', instant: true })
    await context.act(copy.id, 'stop')
    await expectDisks(backups, copy, backup.content)
  })

  backupFilesStage(backups)

  it('was refused nothing, and has left nothing', async () => {
    expect(
      await context.run(
        `journalctl -b -q -o cat -g 'apparmor="DENIED".*(backup|file-restore)' || true`,
        context.taskMs,
      ),
    ).toBe('')
    expect(await backups.leftovers()).toBe('')
  })
}

onSavedHost({ title: 'a host with backups', name: 'backups', stages: [confinedBackupsStage, backupUsbStage] })
