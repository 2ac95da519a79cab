import { afterAll, beforeAll, it } from 'vitest'
import { BackupRequests } from '../system/backup-requests.ts'
import { StageContext } from '../system/context.ts'
import { setUp } from '../system/saved-host.ts'
import { backupAgentStage } from '../system/stages/backup-agent.ts'
import { backupFilesStage } from '../system/stages/backup-files.ts'
import { backupInstantStage } from '../system/stages/backup-instant.ts'
import { backupInterruptionsStage } from '../system/stages/backup-interruptions.ts'
import { backupJobsStage } from '../system/stages/backup-jobs.ts'
import { backupRestoreStage } from '../system/stages/backup-restore.ts'
import { backupSettingsStage } from '../system/stages/backup-settings.ts'
import { backupStandbyStage } from '../system/stages/backup-standby.ts'
import { backupTrackingStage } from '../system/stages/backup-tracking.ts'
import { BRAVO, type NfsExport } from '../system/three-hosts.ts'
import { FLOWS_AT_EXIT, KILLED_SERVICE } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

onContainers('backups', { name: 'backups', tolerated: [FLOWS_AT_EXIT, KILLED_SERVICE] }, hosts => {
  const context = new StageContext()
  const backups = new BackupRequests(context)
  const poolIds: string[] = []
  let target: NfsExport
  let pool: NfsExport

  const bootBlankHost = async () => {
    const blank = new BackupRequests(new StageContext())
    blank.context.machine = await hosts.boot(BRAVO)
    await setUp(blank.context.machine)
    blank.context.api = await hosts.loggedIn(BRAVO)
    await blank.addTarget(target.source, { existing: true })
    return blank
  }
  let booted: Promise<BackupRequests> | undefined
  const secondSite = () => {
    booted ??= bootBlankHost()
    return booted
  }

  beforeAll(async () => {
    context.machine = hosts.first
    context.api = hosts.api
    target = await hosts.startNfs()
    pool = await hosts.startNfs()
    await backups.addTarget(target.source)
    const { id } = await backups.done(backups.post('/pools', { name: 'other', source: pool.source }))
    poolIds.push(await backups.localPoolId(), id)
  })
  afterAll(async () => {
    await target.stop()
    await pool.stop()
  })

  backupTrackingStage(backups, poolIds)
  backupInterruptionsStage(backups)
  backupInstantStage(backups)
  backupFilesStage(backups)
  if (process.env.FULL === '1') backupAgentStage(backups)
  backupRestoreStage(backups, poolIds, secondSite)
  backupStandbyStage(backups, poolIds, secondSite)
  backupSettingsStage(backups, secondSite)

  it('leave a repository in which restic finds no error', async () => {
    await backups.restic('check --read-data')
    await backups.removeTarget()
  })

  backupJobsStage(backups)
})
