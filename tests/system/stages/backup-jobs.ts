import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Backup } from '../../../mgmt/src/backups/catalog/backup.schema.ts'
import type { BackupJob } from '../../../mgmt/src/backups/jobs/job.schema.ts'
import type { BackedUpSettings } from '../../../mgmt/src/backups/settings/settings.schema.ts'
import type { BackupTarget } from '../../../mgmt/src/backups/targets/target.schema.ts'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import { startS3Tls } from '../../lib/s3-proxy.ts'
import { type S3Server, startS3Server } from '../../lib/s3-server.ts'
import { taskEnd } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import type { BackupRequests } from '../backup-requests.ts'
import { backupProxyStage } from './backup-proxy.ts'

const passphrase = 'passphrase-of-the-backup-jobs'
/** Waiting for a schedule and for a boot test takes a minute each. */
const IS_FULL = process.env.FULL === '1'
const REPOSITORY = '/srv/local/backups'

/** A job that writes to local storage, and copies to a bucket with Object Lock. */
export function backupJobsStage(requests: BackupRequests): void {
  const { context } = requests
  const get = <T>(path: string) => context.api.get<T>(`/api/v1${path}`)
  const done = (path: string, body?: object) => requests.done(requests.post(path, body))
  const backupsOn = async (target: string) =>
    (await get<{ items: Backup[] }>(`/backups?backupTargetId=${target}`)).items
  const stateOf = async (target: string) => (await get<BackupTarget>(`/backup-targets/${target}`)).state
  const restic = (args: string) =>
    context.run(`RESTIC_PASSWORD=${passphrase} restic --no-cache --no-lock -q -r ${REPOSITORY} ${args}`, context.taskMs)
  const edit = (body: object) => context.api.change('PATCH', '/api/v1/backup-jobs/nightly', body)

  describe('a backup job', () => {
    let server: S3Server
    let bucket: object
    let vmId: string

    const onDisk = async (id: string, command: string) => {
      const file = `$(virsh domblklist ${(await requests.vm(id)).name} | grep -o '/srv/.*')`
      return await context.run(`qemu-io -f qcow2 -c '${command}' ${file}`)
    }

    beforeAll(async () => {
      server = await startS3Server()
      const created = await server.createBucket('off-site', { objectLock: true })
      const tls = await startS3Tls(server.port, '10.0.2.2')
      bucket = { ...created, ...tls.location, lockDays: 2 }
      return tls.stop
    })
    afterAll(() => server.stop())

    backupProxyStage(requests, () => server)

    it('refuses a bucket whose CA it does not know', async () => {
      const location = { ...bucket, caCertificate: undefined }
      await expect(done('/backup-targets', { name: 'far', passphrase, location })).rejects.toThrow('not issued by a CA')
    })

    it('stores the VM and the settings on both targets', async () => {
      vmId = (await done('/vms', { name: 'scheduled', memoryMiB: 128, disks: [{ sizeGiB: 1 }], tags: ['nightly'] })).id
      await onDisk(vmId, 'write -P 0x41 0 1M')
      // Their daily maintenance must not fall into the test.
      const common = { passphrase, maintenance: { time: new Date(Date.now() - 3_600_000).toISOString().slice(11, 16) } }
      const location = { type: 'pool', poolId: await requests.localPoolId() }
      await done('/backup-targets', { ...common, name: 'near', location, verifyDays: 1 })
      await done('/backup-targets', { ...common, name: 'far', location: bucket })
      const job = await context.api.post<BackupJob>('/api/v1/backup-jobs', {
        name: 'nightly',
        tags: ['nightly'],
        backupTargetId: 'near',
        copyBackupTargetId: 'far',
        schedule: {
          every: 'day',
          time: new Date(Date.now() + (IS_FULL ? 70_000 : -70_000)).toISOString().slice(11, 16),
        },
        retention: { last: 1 },
        bandwidthMiBps: 50,
        includeSettings: true,
      })
      if (!IS_FULL) await requests.post('/backup-jobs/nightly/actions/run')
      const started = async () => (await get<{ items: Task[] }>(`/tasks?target=${job.id}`)).items[0]
      const { id } = await until('the job starts', started, { deadlineMs: 240_000, everyMs: 1000 })
      await requests.done({ taskId: id, resourceId: job.id })
      for (const target of ['near', 'far'])
        expect(await backupsOn(target)).toMatchObject([{ vmId, backupJobId: job.id }])

      const { hosts } = await get<BackedUpSettings>('/backup-targets/far/settings')
      expect(hosts).toMatchObject([{ settings: { 'backup-jobs': [{ name: 'nightly' }] } }])
      const shown = JSON.stringify(hosts) + (await context.run('journalctl --no-pager -o cat --since=-10min'))
      expect([passphrase, server.secretAccessKey].filter(secret => shown.includes(secret))).toEqual([])
    })

    it('keeps only what its retention says', async () => {
      await onDisk(vmId, 'write -P 0x42 0 1M')
      await edit({ copyBackupTargetId: null, includeSettings: false })
      await done('/backup-jobs/nightly/actions/run')
      const [newest] = await backupsOn('near')
      expect((await done('/backup-targets/near/actions/maintain')).log).toContain('Deleted 1 backup\nFreeing')
      expect(JSON.parse(await restic(`snapshots --json --host ${vmId}`))).toMatchObject([{ id: newest?.id }])
      expect(await stateOf('near')).toMatchObject({ status: 'healthy', verifiedAt: expect.any(String) })
    })

    it('restores a deleted copy from the bucket as it was before', async () => {
      const [copy] = await backupsOn('far')
      const location = { ...bucket, asOf: new Date(Date.now() - 1500).toISOString() }
      await done('/backup-targets/far/actions/delete-backups', { backupIds: [copy?.id] })
      expect(await backupsOn('far')).toEqual([])
      await done('/backup-targets', { name: 'before', location, passphrase, existing: true })
      const { id } = await done(`/backup-targets/before/backups/${copy?.id}/actions/restore`, { name: 'from-copy' })
      expect(await onDisk(id, 'read -P 0x41 0 1M')).not.toContain('failed')
      await requests.removeVm(id)
      await done('/backup-targets/before/actions/copy', { backupTargetId: 'near' })
      expect((await backupsOn('near')).map(({ time }) => time)).toContain(copy?.time)
    })

    it('reports damage, which a repair and the next backup heal', async () => {
      const blob = await context.run(`head -c 256K /dev/zero | tr '\\0' B | sha256sum | cut -c1-64`)
      const pack = /pack (\w{64})/.exec(await restic(`find --show-pack-id --blob ${blob}`))?.[1]
      await context.run(`dd if=/dev/zero of=$(ls ${REPOSITORY}/data/*/${pack}) bs=16 count=1 conv=notrunc`)
      await taskEnd(context.api, (await requests.post('/backup-targets/near/actions/verify')).taskId)
      expect((await stateOf('near')).status).toBe('damaged')
      await done('/backup-targets/near/actions/repair')
      await done('/backup-jobs/nightly/actions/run')
      await done('/backup-targets/near/actions/verify')
      expect((await stateOf('near')).status).toBe('healthy')
    })

    if (IS_FULL) {
      it('boot-tests the backup of a running VM', async () => {
        await context.act(vmId, 'start')
        await edit({ bootTestDays: 7 })
        await done('/backup-jobs/nightly/actions/run')
        expect((await backupsOn('near'))[0]?.bootTest).toMatchObject({ status: 'unconfirmed', hasScreenshot: true })
      })
    }

    it('leaves the repository behind when it is deleted with its targets', async () => {
      for (const path of ['jobs/nightly', 'targets/near', 'targets/far', 'targets/before'])
        await context.api.change('DELETE', `/api/v1/backup-${path}`)
      await requests.removeVm(vmId)
      expect(await context.run(`ls ${REPOSITORY}/snapshots`)).not.toBe('')
    })
  })
}
