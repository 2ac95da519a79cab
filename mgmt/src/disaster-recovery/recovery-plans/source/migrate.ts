import { ApiError } from '../../../core/api/errors.ts'
import type { Requestor } from '../../../core/api/ports.ts'
import { accepting } from '../../../core/loss/check-loss.ts'
import type { Task } from '../../../core/tasks/task.schema.ts'
import type { TaskContext, TaskControl } from '../../../core/tasks/task-engine.ts'
import type { StoredVm } from '../../../vms/recoverable/recoverable.port.ts'
import type { VmVerb } from '../../../vms/vm.rules.ts'
import { targetOf } from '../../replication/source/attach.ts'
import { sameName } from '../../standby/standby.rules.ts'
import type { Holders } from '../holder/holders.ts'
import { TARGET, UNTIL_DONE } from '../operations.ts'
import { copyPatiently, type PlanContext, reasonOf, siteName, succeeded } from '../plan.context.ts'
import type { VmMigrateToSite, VmSiteOptions } from '../plan.schema.ts'

/** Migration to another site: a replication, a planned failover, and the deletion of the source once that is confirmed. */
export function createSiteMigration(context: PlanContext, locks: Holders) {
  const { core, sites, replication, vms } = context
  const migrating = new Set<string>()

  const whyNotDelete = ({ id, name, config }: StoredVm): string | null => {
    if (vms.hasSnapshots(id))
      return `"${name}" has snapshots, which are not migrated. Delete them, or keep the source VM.`
    return config.protected ? `"${name}" is protected against deletion. Disable that, or keep the source VM.` : null
  }
  const requireDeletable = async (vm: StoredVm) => {
    const reason = whyNotDelete(vm)
    if (reason !== null) throw new ApiError('illegal_state', reason)
    await vms.control.refuseOriginal(vm)
  }

  const verbsOf = ({ id }: StoredVm): VmVerb[] => (vms.isOff(id) ? ['migrate'] : ['migrateRunning', 'shutdown'])

  const checkSource = async (vm: StoredVm, siteId: string) => {
    const { id, name, config } = vm
    vms.control.assertCan(verbsOf(vm), vm)
    if (vms.control.hasStartLock(id))
      throw new ApiError('illegal_state', `"${name}" has already failed over to another site.`)
    if (config.pciDevices?.length || config.usbDevices?.length)
      throw new ApiError('illegal_state', `"${name}" has passthrough devices. Remove them first.`)
    const existing = await replication.ofVm(id)
    if (existing !== undefined && existing.config.siteId !== siteId)
      throw new ApiError('in_use', `"${name}" is replicated to another target. Delete that replication first.`)
  }

  const networksOf = async ({ config }: StoredVm) => {
    const used = await Promise.all(config.nics.map(nic => context.ports.networks.attachment(nic.networkId)))
    return [...new Set(used.map(each => each.name))]
  }

  const checkTarget = async (vm: StoredVm, wanted: VmMigrateToSite, standbyId: string | null) => {
    const networkMappings = (await networksOf(vm)).map(
      from => wanted.networkMappings.find(each => sameName(each.from, from)) ?? { from, to: from },
    )
    return await sites.call(wanted.siteId, TARGET.checkArrival, {
      vmId: vm.id,
      name: vm.name,
      standbyId,
      networkMappings,
    })
  }

  /** Says where the VM is after a failure. A replication that was only created for the migration is removed. */
  const explain = async (vmId: string, siteId: string, temporaryId: string | undefined): Promise<string> => {
    const site = siteName(context, siteId)
    const lock = await locks.review(vmId, { abandon: true })
    if (lock?.status === 'superseded')
      return `The VM belongs to ${site} now; check it there. The source VM is kept, and locked against starts.`
    if (lock?.status === 'failing-over') return `The VM stays off here until ${site} reports whether it has taken over.`
    // The target would not learn that its replica is abandoned.
    if (sites.find(siteId)?.state.status !== 'connected')
      return `The VM stays at this site, with its replication to ${site}.`
    if (temporaryId === undefined) return 'The VM stays at this site.'
    await replication.remove(temporaryId)
    return `The VM stays at this site. If its copy was complete, ${site} keeps that as a standby VM for another attempt.`
  }

  const migrate = async (vm: StoredVm, wanted: VmMigrateToSite, by: Requestor, task: TaskContext) => {
    const { siteId, targetHost = null, targetPool = null, shutdownSeconds, stopAfterTimeout } = wanted
    const site = siteName(context, siteId)
    // The replication and the shutdown take the lock themselves.
    task.unlock()
    const existing = await replication.ofVm(vm.id)
    const { id, state } = existing ?? (await replication.create({ vmId: vm.id, siteId, targetHost, targetPool }))
    try {
      if (state.standby === null) throw new ApiError('illegal_state', state.problem ?? 'It has no replica yet.')
      const standbyId = state.standby.id
      const { networkMappings } = await checkTarget(vm, wanted, standbyId)
      task.log(`Copying the disks to ${site}`)
      await copyPatiently(context, id, task)
      const start = !(await vms.isOffNow(vm.id))
      task.log(start ? `Shutting the VM down, and starting it at ${site}` : `Creating the VM at ${site}`)
      const request = { standbyId, networkMappings, start, requestor: by.name, shutdownSeconds, stopAfterTimeout }
      const { message, isConfirmed } = await sites.call(siteId, TARGET.takeOver, request, {
        ...UNTIL_DONE,
        signal: task.signal,
      })
      task.log(message)
      if ((await locks.review(vm.id))?.status !== 'superseded')
        throw new ApiError('unavailable', `${site} has not confirmed the migration.`)
      if (wanted.keepSource) return task.log('The source VM is kept, and locked against starts')
      if (!isConfirmed)
        return task.log(
          `No guest agent has confirmed that the VM works at ${site}, so the source VM is kept, and locked against starts. Check the VM there, and then delete it here.`,
        )
      await requireDeletable(vms.require(vm.id))
      task.log('Deleting the source VM')
      const remove = () => vms.control.remove(vm.id, by)
      await succeeded(context, await core.tasks.whenFree(vm.id, task.signal, remove))
    } catch (cause) {
      if (core.workers.signal.aborted) throw cause
      const where = await explain(vm.id, siteId, existing ? undefined : id)
      task.log(where)
      task.signal.throwIfAborted()
      throw new ApiError('illegal_state', `${reasonOf(context, cause)} ${where}`, { cause })
    }
  }

  return {
    async options(vmId: string, siteId: string): Promise<VmSiteOptions> {
      const vm = vms.require(vmId)
      const known = { deletionProblem: whyNotDelete(vm), sourceNetworks: await networksOf(vm) }
      try {
        await checkSource(vm, siteId)
        const target = await sites.call(siteId, TARGET.checkArrival, {
          vmId: vm.id,
          name: vm.name,
          standbyId: null,
          networkMappings: [],
        })
        return { ...known, problem: null, targetNetworks: target.networkNames }
      } catch (error) {
        return { ...known, problem: reasonOf(context, error), targetNetworks: [] }
      }
    },

    async start(vmId: string, wanted: VmMigrateToSite, by: Requestor): Promise<Task> {
      const vm = vms.require(vmId)
      await checkSource(vm, wanted.siteId)
      if (!wanted.keepSource) await requireDeletable(vm)
      await checkTarget(vm, wanted, null)
      const { siteId, targetHost = null, targetPool = null } = wanted
      if ((await replication.ofVm(vmId)) === undefined)
        await targetOf(context, { vmId, siteId, targetHost, targetPool })
      const title = `Migrate ${vm.name} to the site ${siteName(context, wanted.siteId)}`
      const run = async (task: TaskControl) => {
        if (migrating.has(vmId)) throw new ApiError('illegal_state', `"${vm.name}" is already being migrated.`)
        migrating.add(vmId)
        await accepting(['replica'], () => migrate(vm, wanted, by, task)).finally(() => migrating.delete(vmId))
      }
      return await vms.control.task('vm.migrate-to-site', title, vm, by, run, { verbs: verbsOf(vm) })
    },
  }
}

export type SiteMigration = ReturnType<typeof createSiteMigration>
