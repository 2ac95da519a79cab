import { hash, randomBytes } from 'node:crypto'
import { beforeAll, expect, it } from 'vitest'
import type { StandbyVm } from '../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Upload, Volume } from '../../mgmt/src/storage/storage.schema.ts'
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

  it('restores a disconnected and filtered copy, and takes over beside the kept disk', async () => {
    const { id: networkId } = await context.network('nat')
    const disks = [{ sizeGiB: 1, bus: 'virtio' as const }]
    const till = await context.createVm({ name: 'till', memoryMiB: 64, disks, nics: [{ networkId, model: 'virtio' }] })
    const volumeOf = ({ config }: Vm) => `/api/v1/volumes/${config.disks[0]?.volumeId}`
    await context.api.change('PATCH', volumeOf(till), { name: 'receipts', description: 'Of this year' })
    await backups.post('/security-groups', { name: 'closed', vmIds: [till.id] })
    const backup = await backups.backUp(till.id)

    const copy = await backups.restore(backup, { name: 'till-copy' })
    expect(copy.config.nics).toMatchObject([{ connected: false }])
    expect(await context.api.get('/api/v1/security-groups/closed')).toMatchObject({ state: { members: 2 } })
    await backups.removeVm(copy.id)

    await context.api.change('PATCH', `/api/v1/vms/${till.id}`, { memoryMiB: 96 })
    const inPlace = { replaceVmId: till.id }
    expect(
      await context.api.post(`/api/v1${backups.pathOf(backup)}/actions/restore?dryRun=true`, inPlace),
    ).toMatchObject({
      differences: ['Memory: 96 MiB becomes 64 MiB', expect.stringContaining('receipts')],
    })
    const kept = volumeOf(await backups.restore(backup, inPlace))
    expect(await context.api.get(kept)).toMatchObject({ name: 'receipts', config: { description: 'Of this year' } })

    await backups.done(context.api.change('DELETE', `/api/v1/vms/${till.id}?deleteVolumes=false`))
    expect(await backups.restore(backup, {})).toMatchObject({ id: till.id, config: { nics: till.config.nics } })
    await backups.removeVm(till.id)
    await backups.done(context.api.change('DELETE', kept))
    await context.api.change('DELETE', '/api/v1/security-groups/closed')
  })

  it('undoes the deletion of the VM', async () => {
    await context.act(vm.id, 'stop')
    await backups.done(context.api.change('DELETE', `/api/v1/vms/${vm.id}`))
    await backups.done(backups.post('/deleted-items/shop/actions/restore', {}))
    await context.act(vm.id, 'start')
    expect(await noteOf(vm)).toContain('second')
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
