import { join } from 'node:path'
import { mapInSlices } from '../core/lib/in-slices.ts'
import type { Feature, FeatureContext, Ports } from '../feature.ts'
import type { Problem } from '../monitoring/alerts/problems.rules.ts'
import { screenshotsIn } from '../system/files/screenshots.ts'
import type { BackupContext } from './backup.context.ts'
import { type BackupStore, backupStore } from './backup.store.ts'
import { bootTestRoutes } from './boot-tests/boot-test.routes.ts'
import { createBootTestService } from './boot-tests/boot-test.service.ts'
import { backupRoutes } from './catalog/backup.routes.ts'
import { type BackupService, createBackupService } from './catalog/backup.service.ts'
import { createCatalog } from './catalog/catalog.ts'
import { createBackupEngine } from './engine/index.ts'
import { fileRoutes } from './files/file.routes.ts'
import { createFileService, type FileService } from './files/file.service.ts'
import { createLibvirtReaders } from './files/reader.driver.libvirt.ts'
import { createSimReaders } from './files/reader.driver.sim.ts'
import { createSessions } from './files/sessions.ts'
import { holdRoutes } from './holds/hold.routes.ts'
import { createHoldService } from './holds/hold.service.ts'
import { jobRestorer } from './jobs/job.restore.ts'
import { jobRoutes } from './jobs/job.routes.ts'
import { createJobService } from './jobs/job.service.ts'
import { createLedger } from './ledger/ledger.ts'
import { jobProblems, targetProblems } from './problems.rules.ts'
import type { CatalogPort, RepositoryPort } from './repository.port.ts'
import { createScheduler } from './scheduler.ts'
import { createSettingsRestoreService } from './settings/restore.service.ts'
import { settingsRoutes } from './settings/settings.routes.ts'
import { createSettingsService } from './settings/settings.service.ts'
import { createMaintenanceService } from './targets/maintenance.service.ts'
import { createLinuxMounts } from './targets/mount.driver.linux.ts'
import { createSimMounts } from './targets/mount.driver.sim.ts'
import { passphraseRoutes } from './targets/passphrase.routes.ts'
import { createPassphraseService } from './targets/passphrase.service.ts'
import { createRepositories } from './targets/repositories.ts'
import { targetRoutes } from './targets/target.routes.ts'
import { createTargetService } from './targets/target.service.ts'
import { createVerification } from './targets/verification.ts'
import { createLinuxDrives } from './usb/drive.driver.linux.ts'
import { createSimDrives } from './usb/drive.driver.sim.ts'
import { driveRoutes } from './usb/drive.routes.ts'
import { createDriveService } from './usb/drive.service.ts'
import { createRotation } from './usb/rotation.ts'

export interface Backups extends RepositoryPort, CatalogPort {
  /** The problems of the whole installation, from the store alone. */
  problems(): Promise<Problem[]>
  inventory: BackupStore['inventory']
  /** Starts the tasks that are due. */
  tick(): Promise<void>
  findBackup: BackupService['require']
  readonly fileRestores: Pick<FileService, 'get'>
}

async function problemsIn(store: BackupStore): Promise<Problem[]> {
  const targets = await store.targets.list()
  if (targets.length === 0) return []
  const [inventory, now] = [await store.inventory(), Date.now()]
  const problems = (await mapInSlices(await store.jobs.list(), 1, job => jobProblems(job, inventory, now))).flat()
  for (const target of targets) problems.push(...targetProblems(target, await store.statusOf(target.id), now))
  return problems
}

export function backupsFeature(featureContext: FeatureContext, ports: Ports): Feature<Backups> {
  const { core, config, sim } = featureContext
  const stopping = new AbortController()
  const closing = stopping.signal
  const store = backupStore(core)
  const engine = createBackupEngine(featureContext)
  const driver = sim ? createSimDrives() : createLinuxDrives()
  const rotation = createRotation(core, store, driver)
  const mounts = sim ? createSimMounts() : createLinuxMounts(config.runDir, closing)
  const repositories = createRepositories(core, store, ports, mounts, rotation)
  const ledger = createLedger(core, store, ports)
  const context: BackupContext = {
    core,
    ports,
    store,
    engine,
    repositories,
    ledger,
    closing,
    retryMs: sim ? 100 : 15_000,
  }

  const targets = createTargetService(context)
  const drives = createDriveService(context, { driver, rotation, targets })
  const passphrases = createPassphraseService(context, targets)
  const catalog = createCatalog(context)
  const backups = createBackupService(context, targets, catalog)
  const settings = createSettingsService(context)
  const verification = createVerification(context, catalog)
  const maintenance = createMaintenanceService(context, targets, catalog, settings, verification)
  const bootTests = createBootTestService(context, screenshotsIn(join(config.poolDir, 'boot-tests')))
  const sessions = createSessions(context, sim ? createSimReaders() : createLibvirtReaders(config))
  const files = createFileService(core.hostId, sessions)
  const jobs = createJobService(context, { targets, catalog, backups, bootTests, settings })
  const scheduler = createScheduler(context, { jobs, targets, maintenance, passphrases, catalog, bootTests })

  const open: RepositoryPort['open'] = async targetId => {
    const target = await targets.require(targetId)
    const repository = await repositories.open(target.config)
    const { location } = repository
    // Each USB drive has a repository of its own, and a path of its own.
    const isDrive = target.config.location.type === 'usb' && location.type === 'directory'
    return { repository, repositoryId: isDrive ? location.path : target.config.repositoryId }
  }
  const close = async () => {
    stopping.abort()
    await scheduler.stop()
  }
  return {
    service: {
      engine,
      open,
      async isLocal(targetId) {
        const target = await store.targets.get(targetId)
        return target !== undefined && (await repositories.hostOf(target.config.location)) !== undefined
      },
      noteUnreadable: verification.noteUnreadable,
      async backupsOn(targetId, { reread }) {
        const target = await targets.require(targetId)
        return { targetName: target.name, backups: await (reread ? catalog.reread : catalog.of)(target) }
      },
      problems: () => problemsIn(store),
      inventory: store.inventory,
      tick: scheduler.tick,
      findBackup: backups.require,
      fileRestores: files,
    },
    routes: [
      targetRoutes(targets, maintenance),
      passphraseRoutes(passphrases, targets),
      jobRoutes(jobs),
      settingsRoutes(settings, createSettingsRestoreService(context, settings), targets),
      backupRoutes(backups, targets),
      holdRoutes(createHoldService(context, targets, catalog), targets),
      bootTestRoutes(bootTests, backups, targets),
      driveRoutes(drives, targets),
      fileRoutes(files, backups, targets),
    ],
    background: {
      backups: { start: scheduler.start, close },
      'file restores': { start: sessions.recover, close: sessions.endAll },
    },
    restorers: [jobRestorer(store, jobs)],
    supportData: {
      'backup-targets': targets.list,
      'backup-jobs': async () => await jobs.resources.view(await jobs.resources.list()),
    },
  }
}
