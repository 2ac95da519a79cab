import { hash, randomBytes } from 'node:crypto'
import { beforeAll, expect, it } from 'vitest'
import type { StandbyVm } from '../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import type { Upload, Volume } from '../../mgmt/src/storage/storage.schema.ts'
import type { Vm } from '../../mgmt/src/vms/vm.schema.ts'
import { GUESTS } from '../lib/paths.ts'
import { sendBytes } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { BackupRequests } from '../system/backup-requests.ts'
import type { StageContext } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { guestImage } from '../system/guest-images.ts'
import { backupFilesStage } from '../system/stages/backup-files.ts'
import { startNfs } from './lab/nfs.ts'
import { onContainer } from './lab/suite.ts'

/** One guest is backed up, and comes back in each way. backups.test.ts adds the faults. */
function backupAndRestoreStage(context: StageContext): void {
  const backups = new BackupRequests(context)
  let vm: Vm

  const write = async (note: string) => {
    using serial = await guestConsole(context, vm)
    await serial.command(`write ${note}`, /stored/)
  }
  const noteOf = async (guest: Vm) => {
    using serial = await guestConsole(context, guest)
    return (await serial.command('read', /note=(.*)[\r\n]/))[1]
  }

  beforeAll(async () => {
    await backups.addTarget((await startNfs()).source)
    const { id: imageId } = await guestImage(context, { name: 'guest-disk', kind: 'disk', path: GUESTS.disk })
    const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const }]
    vm = await context.createVm({ name: 'shop', memoryMiB: 128, disks, start: true })
  })

  it('reads only the changed blocks of a running VM for its second backup', async () => {
    await write('first')
    expect(await backups.backUp(vm.id)).toMatchObject({ read: 'all' })
    await write('second')
    expect(await backups.backUp(vm.id)).toMatchObject({ read: 'the changed' })
    await backups.restic('check --read-data')
  })

  it('starts a copy at once from the first backup', async () => {
    const oldest = (await backups.list(vm.id)).at(-1) ?? expect.fail('there is no backup')
    const copy = await backups.restore(oldest, { name: 'copy', instant: true })
    expect(await noteOf(copy)).toContain('first')
    await backups.removeVm(copy.id)
  })

  it('replaces the deleted VM with a standby VM, which follows the newest backup', async () => {
    await backups.removeVm(vm.id)
    await backups.post('/standby-vms', { name: 'shop', backupTargetId: backups.targetId, sourceVmId: vm.id })
    const isReady = async () => {
      const { state } = await context.api.get<StandbyVm>('/api/v1/standby-vms/shop')
      return state.status === 'ready' && state.taskId === null
    }
    await until('the standby VM is ready', isReady, { deadlineMs: context.taskMs })
    await backups.done(backups.post('/standby-vms/shop/actions/fail-over', { update: false }))
    expect(await noteOf(vm)).toContain('second')
    await backups.removeVm(vm.id)
  })

  it('uploads, backs up and restores a disk that is large enough for threads', { timeout: 600_000 }, async () => {
    const bytes = randomBytes(260 * 2 ** 20).fill(0, 0, 2 ** 20)
    const upload = { name: 'large', kind: 'disk', sizeBytes: bytes.length, sha256: hash('sha256', bytes) }
    const { id } = await context.api.post<Upload>('/api/v1/uploads', upload)
    await sendBytes(context.api, id, bytes)
    const { id: imageId } = await backups.done(backups.post(`/uploads/${id}/actions/complete`))
    const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const }]
    const large = await context.createVm({ name: 'large', memoryMiB: 64, disks, start: true })

    const backup = await backups.backUp(large.id)
    expect(backup.log).toContain('Using 2 threads')
    expect(await context.run('systemctl show -P CPUWeight backups.slice')).toBe('20')
    expect(await context.run('cat /sys/fs/cgroup/backups.slice/cpu.stat')).toMatch(/^usage_usec [1-9]/)

    const copy = await backups.restore(backup, { name: 'large-copy' })
    const journal = await context.run(`journalctl -o cat -u 'limiquantix-backup-export-*${copy.id}*'`)
    expect(journal).toContain('Started thread 2')
    expect(journal).not.toContain('A read is repeated')
    const { state } = await context.api.get<Volume>(`/api/v1/volumes/${copy.config.disks[0]?.volumeId}`)
    await context.run(`qemu-img compare ${state.files[0]} /srv/local/images/${imageId}*`, context.taskMs)
    for (const each of [large, copy]) await backups.removeVm(each.id)
  })

  backupFilesStage(backups, { onlyReading: true })
}

onContainer({ title: 'a host with backups', name: 'backup-and-restore', stages: [backupAndRestoreStage] })
