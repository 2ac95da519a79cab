import { hash } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import type { Backup } from '../../../mgmt/src/backups/catalog/backup.schema.ts'
import type { BackupTarget } from '../../../mgmt/src/backups/targets/target.schema.ts'
import { until } from '../../lib/wait.ts'
import { BackupRequests } from '../backup-requests.ts'
import type { StageContext } from '../context.ts'

const CHUNK = 256 * 1024

/** A job keeps one backup, and a block of its newest is damaged. Needs a browser. */
export function backupDamageStage(context: StageContext): void {
  const backups = new BackupRequests(context)
  const done = (path: string, body?: object) => backups.done(backups.post(path, body))
  const onTarget = (verb: string) => done(`/backup-targets/${backups.targetId}/actions/${verb}`)
  const stateOfTarget = async () =>
    (await context.api.get<BackupTarget>(`/api/v1/backup-targets/${backups.targetId}`)).state

  /** Writes or compares the first chunks of a VM's disk, each of which is filled with one byte. */
  const onDisk = async (vmName: string, verb: 'write' | 'read', bytes: number[]) => {
    const commands = bytes.map((byte, at) => `-c '${verb} -P ${byte} ${at * CHUNK} ${CHUNK}'`).join(' ')
    const file = `$(virsh domblklist ${vmName} | grep -o '/srv/.*')`
    expect(await context.run(`qemu-io -f qcow2 ${commands} ${file}`)).not.toContain('failed')
  }

  describe('damage to a backup', () => {
    let vmId: string
    let intact: Backup
    let damaged: Backup

    const runJob = async () => {
      await done('/backup-jobs/last-one/actions/run')
      return (await backups.list(vmId))[0] ?? expect.fail('there is no backup')
    }

    it('is found by the maintenance, which marks the backup and deletes none', async () => {
      await backups.addTarget()
      // Neither the job nor the daily maintenance may fall into the test.
      const time = new Date(Date.now() - 3_600_000).toISOString().slice(11, 16)
      await context.api.change('PATCH', `/api/v1/backup-targets/${backups.targetId}`, { maintenance: { time } })
      vmId = (await done('/vms', { name: 'ledger', memoryMiB: 128, disks: [{ sizeGiB: 1 }] })).id
      const job = { backupTargetId: backups.targetId, schedule: { every: 'day', time }, retention: { last: 1 } }
      await backups.post('/backup-jobs', { ...job, name: 'last-one', vmIds: [vmId], includeSettings: false })
      await onDisk('ledger', 'write', [1, 2, 3])
      intact = await runJob()
      await onDisk('ledger', 'write', [1, 4, 5])
      damaged = await runJob()
      await backups.damage(hash('sha256', Buffer.alloc(CHUNK, 4)))

      await expect(onTarget('maintain')).rejects.toThrow('Damaged backups: ledger of')
      expect((await stateOfTarget()).status).toBe('damaged')
      await expect(onTarget('verify')).rejects.toThrow('No backups expire')
      expect(await backups.list(vmId)).toMatchObject([
        { id: damaged.id, verification: 'damaged' },
        { id: intact.id, verification: 'verified' },
      ])
    })

    it('fails a restore, unless that takes what is readable', async () => {
      await expect(backups.restore(damaged, { name: 'whole' })).rejects.toThrow(
        'Disk 1 of the backup cannot be read. The backup is damaged.',
      )
      const { page } = context.visitor
      await page.goto('/vms/ledger?tab=backups')
      await page.getByRole('row').filter({ hasText: 'Verified' }).waitFor()
      await context.visitor.screenshot('a damaged backup')
      await page.getByRole('row').filter({ hasText: 'Damaged' }).getByRole('button', { name: 'Restore…' }).click()
      const dialog = page.getByRole('dialog')
      await dialog.getByText('This backup is damaged').waitFor()
      await dialog.getByLabel('Restore what is readable').check()
      await context.visitor.screenshot('the restore of a damaged backup')
      const response = page.waitForResponse(each => each.url().includes('actions/restore') && each.status() === 202)
      await dialog.getByRole('button', { name: 'Restore', exact: true }).click()
      const { id, log } = await backups.done(await (await response).json())
      await page.goto('about:blank')

      expect(log).toContain(`These bytes are zeros now: ${CHUNK}-${2 * CHUNK - 1}`)
      await onDisk('ledger-restored', 'read', [1, 0, 5])
      await backups.removeVm(id)
    })

    it('does not spoil the next backup, even before a repair', async () => {
      const { id } = await backups.restore(await runJob(), { name: 'next' })
      await onDisk('next', 'read', [1, 4, 5])
      await backups.removeVm(id)
    })

    it('is gone after a repair, and backups expire again', async () => {
      await onTarget('repair')
      expect((await onTarget('maintain')).log).toContain('Deleted 2 backups')
      expect(await stateOfTarget()).toMatchObject({ status: 'healthy', problem: null })
      await backups.restic('check --read-data')
    })

    it('is not caused by a crash of restic, whose lock then delays neither restores nor backups', async () => {
      const [doomed = expect.fail('there is no backup')] = await backups.list(vmId)
      const backup = await backups.backUp(vmId)
      await onTarget('rescan')
      // restic takes its lock, and then waits at the pipe.
      const snapshot = `/srv/local/backups/snapshots/${doomed.id}`
      await context.run(`mv ${snapshot} /run/snapshot && mkfifo ${snapshot}`)
      const path = `/backup-targets/${backups.targetId}/actions/delete-backups`
      const deletion = done(path, { backupIds: [doomed.id] }).catch(String)
      const isLocked = async () => /^\w{64}$/m.test(await context.run('ls /srv/local/backups/locks'))
      await until('restic has its lock', isLocked, { deadlineMs: context.taskMs })

      await expect(backups.backUp(vmId)).rejects.toThrow('held by restic on')
      await backups.removeVm((await backups.restore(backup, { name: 'meanwhile' })).id)
      await context.run(`kill -KILL $(pgrep -x restic) && mv /run/snapshot ${snapshot}`)
      expect(await deletion).toContain('restic was killed')
      await backups.backUp(vmId)
    })

    it('does not keep a location that can only be read from being restored from', async () => {
      await context.api.change('DELETE', '/api/v1/backup-jobs/last-one')
      await backups.removeTarget()
      await context.run('rm /srv/local/backups/index/* && mount --bind -o ro /srv/local/backups /srv/local/backups')
      await context.run('rm -r /srv/local/backup-cache')
      await backups.addTarget(undefined, { existing: true, readOnly: true })
      await expect(onTarget('verify')).rejects.toThrow('The index is incomplete')
      const [backup = expect.fail('there is no backup')] = await backups.list(vmId)
      expect(backup.verification).toBe('verified')
      const { id } = await backups.restore(backup, { name: 'frozen' })
      await onDisk('frozen', 'read', [1, 4, 5])
      await backups.removeVm(id)

      await backups.removeTarget()
      await backups.removeVm(vmId)
      await context.run('umount /srv/local/backups && rm -r /srv/local/backups')
    })
  })
}
