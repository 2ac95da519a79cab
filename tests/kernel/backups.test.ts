import { afterAll, expect, it, onTestFinished } from 'vitest'
import { ApiClient } from '../lib/api.ts'
import { NfsServer } from '../lib/storage-servers.ts'
import { until } from '../lib/wait.ts'
import { BackupRequests } from '../system/backup-requests.ts'
import { PASSWORD, StageContext } from '../system/context.ts'
import { freePorts, machineDirectory } from '../system/machine.ts'
import { expectDisks } from '../system/modelled-vm.ts'
import { plugDisk } from '../system/plugged-disk.ts'
import { backupFilesStage } from '../system/stages/backup-files.ts'
import { backupPoolsStage } from '../system/stages/backup-pools.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { emptyHost, onKernelHost } from './lab/suite.ts'

const SLOW_MS = 900_000

/** What containers lack: AppArmor, the namespaces of QEMU, logical volumes, and the kernel's NFS client. */
function confinedBackupsStage(context: StageContext): void {
  const backups = new BackupRequests(context)
  context.taskMs = SLOW_MS
  let nfs: NfsServer | undefined
  const location = () => ({ type: 'nfs', server: `10.0.2.2:${nfs?.port}`, path: '/vms' })
  afterAll(() => nfs?.stop())

  it('adds a target on an NFS server', { timeout: SLOW_MS }, async () => {
    nfs = await NfsServer.start(await machineDirectory('backups-nfs'), (await freePorts())[0])
    await backups.addTarget(location())
    expect(await context.run('grep /backup- /proc/1/mounts')).toMatch(/ nfs4 .*softerr/)
  })

  const lastBackup = backupPoolsStage(backups, {
    async create() {
      const source = { type: 'lvm-thin', disks: [(await plugDisk(context, 'backups-thin', 3072)).id] }
      return (await backups.done(backups.post('/pools', { name: 'thin', source }))).id
    },
    list: () => context.run('lvs -o lv_name', SLOW_MS),
  })

  it('starts a confined copy from the backup', { timeout: SLOW_MS }, async () => {
    const copy = await backups.restore(lastBackup(), { name: 'instant', instant: true })
    expect(await context.run('cat /sys/kernel/security/apparmor/profiles')).toContain(`libvirt-${copy.id} (enforce)`)
    await context.act(copy.id, 'stop')
    await expectDisks(backups, copy, lastBackup().content)
  })

  backupFilesStage(backups, { onlyReading: true })

  it('has left nothing', async () => {
    expect(await backups.leftovers()).toBe('')
  })

  it('is replaced by a blank host, which knows only the address and the passphrase', { timeout: SLOW_MS }, async () => {
    const { id, vmId, content } = lastBackup()
    await backups.removeTarget()
    const machine = await emptyHost('backups-blank', BRAVO.address)
    onTestFinished(() => machine.off(), SLOW_MS)
    const api = await ApiClient.connect(machine.url, machine.fingerprint)
    await api.login(PASSWORD)
    const blank = new BackupRequests(Object.assign(new StageContext(), { machine, api, taskMs: SLOW_MS }))
    await blank.addTarget(location(), { existing: true })
    const find = async () => (await blank.list(vmId)).find(each => each.id === id)
    const found = await until('it is listed', find, { deadlineMs: SLOW_MS })
    const restored = await blank.restore(found, { identity: 'takeover', poolId: await blank.localPoolId() })
    expect(restored.id).toBe(vmId)
    await expectDisks(blank, restored, content)
  })
}

onKernelHost({ title: 'a host with backups', name: 'backups', stages: [confinedBackupsStage] })
