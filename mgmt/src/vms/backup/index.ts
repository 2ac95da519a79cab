import { diskName } from '../../backups/catalog/disk-name.rules.ts'
import type { VmRestore } from '../../backups/catalog/restore.schema.ts'
import { failure } from '../../backups/engine/failure.rules.ts'
import type { RepositoryPort } from '../../backups/repository.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { withResult } from '../../core/tasks/with-result.ts'
import type { RunContext } from '../../core/workers/workers.ts'
import { RESTORING } from '../context/vm.locks.ts'
import { BY_THE_SERVICE } from '../context/vm.tasks.ts'
import type { StepTools } from '../context/vm.tools.ts'
import { migrationStore } from '../migration/migration.store.ts'
import { isOff } from '../power/vm.power.ts'
import { backUp } from './back-up.ts'
import type { BackupContext } from './backup.context.ts'
import type { BackupRef, VmBackupPort } from './backup.port.ts'
import { checkpointStore } from './checkpoint.store.ts'
import { volumeIn } from './contents.rules.ts'
import { readContents } from './contents.ts'
import { planAsNew } from './restore/as-new.ts'
import { startBootTest } from './restore/boot-test.ts'
import { exportedVms, startExport, stopExport } from './restore/exports.ts'
import { planInPlace } from './restore/in-place.ts'
import { continueRestore, linksOf } from './restore/instant.ts'
import { finishReplacement, replacementJournal } from './restore/replacement.ts'
import { networkFor } from './restore/settings.ts'

export interface VmBackups extends VmBackupPort {
  /** For the parts that build on backups and restores. */
  readonly context: BackupContext
  /** Reads which VMs depend on a backup. */
  load(): Promise<void>
  /** The VMs whose restore in place was interrupted. */
  interruptedVms(): Promise<string[]>
  /** Completes or undoes that restore. */
  repair(vmId: string): Promise<void>
  /** Ends or continues the captures and exports that a crash has left. Nothing new starts before the first attempt. */
  recover(): Promise<void>
  /** Starts a VM whose instant start was interrupted, and continues the copy. */
  resume(vmId: string, by: Requestor): Promise<Task>
  startOnExport: StepTools['resumeRestore']
}

/** For the settings in a backup, which a request waits for. */
const READ_MS = 120_000
const RELEASE_MS = 10_000

function noTargets(): never {
  throw new ApiError('illegal_state', 'This host has no backup targets.')
}

export function createVmBackups(
  parts: Omit<BackupContext, 'repositories' | 'releaseLater' | 'whenRecovered'>,
  repositories: (() => RepositoryPort) | undefined,
): VmBackups {
  const { core, driver, observer } = parts
  // A capture that stays fills local storage and blocks snapshots.
  const captures = core.workers.addKeyed('backup-captures', {
    title: 'Ending the captures of finished backups',
    mayHang: true,
    // The next backup releases the capture first, and then has one of its own.
    run: (id, { again }) =>
      core.tasks.holder(id)?.kind === 'vm.backup' ? again(RELEASE_MS) : driver.backups.release(id),
  })
  const recovered = Promise.withResolvers<void>()

  const whenRecovered = async () => {
    if (!observer.known) throw new ApiError('unavailable', 'The virtualisation service of the host is not responding.')
    await recovered.promise
  }
  const context = { ...parts, repositories: repositories ?? noTargets, releaseLater: captures.wake, whenRecovered }
  const links = linksOf(context)
  context.hooks.deletion.push(async vmId => {
    await checkpointStore(core).forget(vmId)
    if (await links.has(vmId)) await links.delete(vmId)
    core.tasks.setHold(vmId, RESTORING, false)
  })
  const read = async (backup: BackupRef, { salvage = false }: { salvage?: boolean | undefined } = {}) => {
    await whenRecovered()
    const timeout = AbortSignal.timeout(READ_MS)
    return await readContents(context, backup, timeout, { salvage }).catch(error => {
      throw timeout.aborted ? failure('unreachable') : error
    })
  }
  const planRestore = async (backup: BackupRef, wanted: VmRestore, by: Requestor) => {
    const { replaceVmId } = wanted
    if (replaceVmId === undefined) return await planAsNew(context, backup, await read(backup, wanted), wanted, by)
    context.assertCan('restore', context.require(replaceVmId))
    return await planInPlace(context, backup, await read(backup, wanted), { ...wanted, replaceVmId }, by)
  }
  const recoverExport = async (id: string, { signal }: RunContext) =>
    await core.tasks.whenFree(id, signal, async () => {
      const vm = context.own(id)
      const isNeeded = vm !== undefined && core.tasks.hasHold(id, RESTORING)
      await (isNeeded ? continueRestore(context, vm, BY_THE_SERVICE, { starts: false }) : stopExport(context, id))
    })
  const exports = core.workers.addKeyed('backup-exports', {
    title: 'Recovering interrupted restores',
    run: recoverExport,
  })

  return {
    context,

    async backUp(vmId, request, by) {
      await whenRecovered()
      // A missed job runs right after a boot or a failover, when its VMs have yet to start.
      const isBooting = await context.driver.isAutostartDue()
      const isArriving = (await migrationStore(core).get(vmId)) !== undefined
      const vm = context.require(vmId)
      if ((isArriving || (isBooting && vm.config.autostart)) && isOff(context.observer.get(vmId)))
        throw new ApiError('locked', `"${vm.name}" is being started or migrated. Try again in a moment.`)
      const volumeIds = vm.config.disks.map(({ volumeId }) => volumeId)
      const title = `Back up ${vm.name}`
      return await withResult(core.tasks, keep =>
        context.task('vm.backup', title, vm, by, task => keep(backUp(context, vm, request, task)), {
          verbs: ['snapshot'],
          volumeIds,
        }),
      )
    },

    async describe(backup, signal) {
      // The dialog that offers to restore what is readable needs it, too.
      const contents = await readContents(context, backup, signal, { salvage: true })
      const { cpus, memoryMiB, firmware, ...config } = contents.config
      const disks = config.disks.map(({ id }) => {
        const { name, sizeBytes, pool } = volumeIn(contents, id)
        return { id, name, file: `${diskName(id)}.raw`, sizeBytes, poolName: pool?.name }
      })
      const nics = config.nics.map(async ({ id, mac, networkId }) => ({
        id,
        mac,
        networkName: contents.networks[networkId] ?? networkId,
        networkId: await networkFor(context, contents, networkId),
      }))
      const excludedDisks = contents.excludedDisks?.map(({ id, name }) => ({ id, name }))
      const { id, name, hostId } = contents
      return { id, name, hostId, cpus, memoryMiB, firmware, disks, excludedDisks, nics: await Promise.all(nics) }
    },

    previewRestore: async (...request) => (await planRestore(...request)).preview,
    restore: async (...request) => await (await planRestore(...request)).start(),

    bootTest: async (backup, { timeoutSeconds }, by) =>
      await startBootTest(context, backup, await read(backup), timeoutSeconds, by),

    neededBackups: async () => (await links.list()).map(({ id, value }) => ({ ...value, vmId: id })),

    resume: async (vmId, by) => await continueRestore(context, context.require(vmId), by, { starts: true }),

    async startOnExport(vmId, start) {
      const backup = (await links.get(vmId))?.value
      if (backup === undefined) throw new ApiError('locked', 'Its restore has just finished. Try again.')
      try {
        await start(await startExport(context, vmId, backup, core.workers))
      } finally {
        // A start that has timed out may have succeeded.
        const isDown = await observer.refresh(vmId).then(isOff, () => false)
        if (isDown) await stopExport(context, vmId)
        else exports.wake(vmId)
      }
    },

    async load() {
      const hold = (id: string, link: unknown) => core.tasks.setHold(id, RESTORING, link !== undefined)
      await links.follow(hold, { signal: core.workers.signal, log: core.log })
    },

    interruptedVms: () => replacementJournal(context).ids(),

    async repair(id) {
      if (!(await replacementJournal(context).has(id))) return
      const finish = () => finishReplacement(context, id, message => core.log.warn({ vm: id }, message))
      await (context.own(id) ? context.edit(id, [], 'an interrupted restore is being finished', finish) : finish())
    },

    async recover() {
      try {
        if (repositories === undefined) return
        await Promise.allSettled((await driver.backups.captured()).map(id => captures.run(id)))
        const running = (await links.ids()).filter(id => !isOff(observer.get(id)))
        const ids = [...(await exportedVms(context)), ...running]
        for (const id of ids) exports.wake(id)
        await Promise.allSettled(ids.filter(id => !core.tasks.isLocked(id)).map(id => exports.run(id)))
      } finally {
        recovered.resolve()
      }
    },
  }
}
