import { powerRecord } from '../../cluster/failover/vm-failover.kind.ts'
import type { Batch } from '../../cluster/placement/placement.port.ts'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { inSlices } from '../../core/lib/in-slices.ts'
import type { Loss } from '../../core/loss/loss.schema.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import { DRIVES } from '../context/vm.media.ts'
import { toMove } from '../migration/migration.rules.ts'
import { inStartOrder } from '../power/vm.autostart.ts'
import type { StoredVm } from '../vm.store.ts'
import { type FailoverContext, volumeIdsOf } from './failover.context.ts'
import type { RescuePort } from './failover.port.ts'
import { mayRun, whyNoFailover, withoutAdvice } from './failover.rules.ts'
import type { FirmwareStates } from './firmware-states.ts'
import type { Leftovers } from './leftovers.ts'
import { incomingOf, type NamedHost, type Reassignment, type Wanted } from './reassignment.ts'
import type { VmRecovery, VmRecoveryPreview } from './recovery.schema.ts'

type Options = Pick<VmRecovery, 'targetId' | 'start'> & {
  /** The host is being removed, which ends its failover too. */
  isRemoved?: boolean
}

/** Gives VMs and templates of a failed host that high availability does not restart to other hosts. */
export interface VmRecoveryService extends RescuePort {
  preview(hostId: string, options: Options): Promise<VmRecoveryPreview>
  /** Throws `illegal_state` while the host responds, and for a requested VM that cannot be recovered. */
  recover(hostId: string, wanted: VmRecovery, by: Requestor): Promise<Task>
}

interface Plan {
  vm: StoredVm
  shown: VmRecoveryPreview['vms'][number]
  wanted: Wanted
  /** The revision of the power record that the plan relies on. */
  revision: number
}

const isRefusal = (error: unknown): error is ApiError => error instanceof ApiError && error.code === 'illegal_state'
const invalid = (message: string, field: string) => new ApiError('invalid_request', message, { details: { field } })

export function createVmRecovery(
  context: FailoverContext,
  parts: { reassignment: Reassignment; leftovers: Pick<Leftovers, 'noting'>; firmware: Pick<FirmwareStates, 'of'> },
): VmRecoveryService {
  const { core, records } = context
  const { reassignment, leftovers, firmware } = parts
  const states = openRecords(core.store, powerRecord)

  const hostOf = async (hostId: string): Promise<NamedHost> => {
    const placed = (await context.placement.hostStatuses()).find(({ id }) => id === hostId)
    // Placement knows no witness, which can be lost too.
    const host = placed ?? (await openRecords(core.store, memberRecord).get(hostId))?.value
    if (host === undefined) throw notFound('host', hostId)
    return { id: hostId, name: host.name }
  }
  const vmsOf = ({ id }: NamedHost) =>
    inStartOrder([...records.complete()].filter(({ hostId, phase }) => hostId === id && phase === 'ready'))

  const refuseNow = async (failed: NamedHost) => {
    const contact = await context.placement.whoReaches(failed.id)
    const responds = contact === failed.name ? 'is online' : `still responds to ${contact}`
    if (contact !== undefined)
      throw new ApiError('illegal_state', `${failed.name} ${responds}. Migrate its VMs instead of recovering them.`)
  }

  /** The settings of a VM without the devices, networks and images that only single hosts have. */
  const withoutLocalParts = async (vm: StoredVm) => {
    const { pciDevices = [], usbDevices = [], ...config } = vm.config
    const networks = (await context.placement.localResources(toMove(vm, []))).filter(({ kind }) => kind === 'networks')
    config.nics = config.nics.filter(({ networkId }) => !networks.some(({ id }) => id === networkId))
    const changes = networks.map(({ name }) => `Its adapter in "${name}" is removed: only its host has that network.`)
    if (pciDevices.length + usbDevices.length > 0) changes.push('Its passthrough devices are removed.')
    const losesDevices = changes.length > 0
    for (const drive of DRIVES) {
      const imageId = vm.config[drive]
      const name = imageId ? await context.placement.localImageName(imageId) : undefined
      if (name === undefined) continue
      config[drive] = null
      changes.push(`The image "${name}" is ejected, because it is not in a shared pool.`)
    }
    return { config: changes.length > 0 ? config : undefined, changes, losesDevices }
  }

  const lostFirmware = async ({ id, config }: StoredVm) => {
    const { variables, tpm } = await firmware.of(id)
    return [
      ...(config.firmware === 'uefi' && !variables ? ['Its UEFI variables are reset: the cluster has no copy.'] : []),
      ...(config.tpm && !tpm
        ? ['Its TPM is reset: the cluster has no copy. The guest may need its recovery key.']
        : []),
    ]
  }

  const planOne = async (vm: StoredVm, failed: NamedHost, options: Options, batch: Batch): Promise<Plan> => {
    const { id, name } = vm
    const template = vm.config.template === true
    const stored = await states.get(id)
    const mayBeRunning = mayRun(template, stored?.value, context.protection.activeGeneration())
    const { config, changes, losesDevices } = await withoutLocalParts(vm)
    if (stored === undefined) changes.push(...(await lostFirmware(vm)))
    const start = options.start && mayBeRunning && stored?.value.isOn !== false
    const wanted = { failed, start, hostId: options.targetId, config }
    const plan = (target: NamedHost | null, reason: string | null): Plan => {
      const where = { targetId: target?.id ?? null, targetName: target?.name ?? null }
      const shown = { id, name, template, mayBeRunning, losesDevices, ...where, reason, changes: target ? changes : [] }
      return { vm, shown, wanted, revision: stored?.revision ?? 0 }
    }

    const snapshots = context.snapshotsOf(id)
    const portable = { ...vm, config: config ?? vm.config }
    const bound =
      whyNoFailover(portable, snapshots, records.all()) ??
      (await context.placement.whyOnlyOnItsHost(toMove(portable, snapshots)))
    if (bound !== undefined) return plan(null, withoutAdvice(bound))
    // The failed host may have only paused the VM, and resumes it unless it was fenced.
    if (mayBeRunning && !options.isRemoved && (await context.placement.awaitingFailover(failed.id)).includes(id))
      return plan(null, 'It is protected: high availability restarts it automatically.')
    try {
      const target = await reassignment.targetOf(vm, wanted, batch)
      batch.planned.push(incomingOf(vm, target.id, wanted.start))
      return plan(target, null)
    } catch (error) {
      if (isRefusal(error)) return plan(null, error.message)
      throw error
    }
  }
  const planAll = async (vms: readonly StoredVm[], failed: NamedHost, options: Options) => {
    const [plans, batch]: [Plan[], Batch] = [[], { planned: [] }]
    for await (const vm of inSlices(vms, 20)) plans.push(await planOne(vm, failed, options, batch))
    return plans
  }

  /** Comes first: a host that boots with a quorum of its own has to find its volumes taken, whatever happens later. */
  const takeVolumes = async (failed: NamedHost, task: TaskContext, volumeIds?: readonly string[]) => {
    for (const problem of await context.claims.takeFromFailed(failed.id, volumeIds))
      task.log(`A pool still names ${failed.name} as the holder of volumes. ${problem}`)
  }

  const run = async (plans: readonly Plan[], failed: NamedHost, task: TaskContext) => {
    const left: string[] = []
    for (const [index, { vm, shown, wanted, revision }] of plans.entries()) {
      task.signal.throwIfAborted()
      await refuseNow(failed)
      try {
        // Of this commit and that of a start on the failed host, only one succeeds.
        const steps = [states.unchanged(vm.id, revision), leftovers.noting(vm.id, failed.id)]
        const { name } = await reassignment.reassign(vm, wanted, steps)
        task.log([`"${vm.name}" ${wanted.start ? 'starts' : 'is now'} on ${name}.`, ...shown.changes].join(' '))
      } catch (error) {
        if (!isRefusal(error)) throw error
        task.log(`"${vm.name}" was not recovered. ${error.message}`)
        left.push(vm.name)
      }
      task.progress(index + 1, plans.length, 'steps')
    }
    if (left.length > 0)
      throw new ApiError('illegal_state', `Not recovered: ${left.join(', ')}. The log of the task has the reasons.`)
  }

  return {
    async planRescue(hostId, recovers) {
      const failed = await hostOf(hostId)
      const vms = vmsOf(failed)
      if (vms.length > 0 && recovers) await refuseNow(failed)
      const plans = await planAll(vms, failed, { start: false, isRemoved: true })
      const whyLost = ({ shown }: Plan) => (recovers ? shown.reason : `It remains only on ${failed.name}.`)
      const losses = plans.flatMap((plan): Loss[] => {
        const { id, name, config } = plan.vm
        if (whyLost(plan) === null) return []
        // Only its host could end the protection of a VM, so that must not keep a lost host in the cluster for good.
        const resource = config.protected ? { kind: 'members', ...failed } : { kind: 'vms', id, name }
        const what = `${config.protected ? 'The protected VM ' : ''}"${name}" would be deleted from the cluster, with its snapshots.`
        return [{ kind: 'data', resource, message: `${what} ${whyLost(plan)}` }]
      })
      return {
        losses,
        async run(task) {
          await takeVolumes(failed, task)
          const possible = plans.filter(plan => whyLost(plan) === null)
          await run(possible, failed, task)
        },
      }
    },

    async preview(hostId, options) {
      const failed = await hostOf(hostId)
      const problem = await refuseNow(failed).then(
        () => null,
        error => (isRefusal(error) ? error.message : Promise.reject(error)),
      )
      return { problem, vms: (await planAll(vmsOf(failed), failed, options)).map(({ shown }) => shown) }
    },

    async recover(hostId, { vmIds, confirmName, ...options }, by) {
      const failed = await hostOf(hostId)
      await refuseNow(failed)
      const confirm = `confirm that ${failed.name} is powered off by entering its name`
      const isOff = confirmName?.trim().toLowerCase() === failed.name.toLowerCase()
      if (confirmName !== undefined && !isOff) throw invalid(`The name is wrong: ${confirm}.`, 'confirmName')
      const vms = vmsOf(failed).filter(({ id }) => vmIds?.includes(id) ?? true)
      const foreign = vmIds?.find(id => !vms.some(vm => vm.id === id))
      if (foreign !== undefined)
        throw invalid(`"${records.find(foreign)?.name ?? foreign}" is not a VM of ${failed.name}.`, 'vmIds')

      const whyNot = ({ shown }: Plan) =>
        shown.reason ??
        (shown.losesDevices && !vmIds ? 'It would lose devices. Select it to accept that.' : undefined) ??
        (shown.mayBeRunning && !isOff ? `It may still be running: ${confirm}.` : undefined)
      const plans = await planAll(vms, failed, options)
      const possible = plans.filter(plan => whyNot(plan) === undefined)
      const refusals = plans.flatMap(plan =>
        whyNot(plan) ? `"${plan.vm.name}" cannot be recovered. ${whyNot(plan)}` : [],
      )
      if (possible.length === 0 || (vmIds !== undefined && refusals.length > 0))
        throw new ApiError('illegal_state', refusals[0] ?? `${failed.name} has no VMs.`, { details: { refusals } })

      const title = `Recover the VMs of ${failed.name}`
      const targets = [{ kind: 'members' as const, ...failed }]
      const spec = { kind: 'cluster.recover-vms', title, targets, requestor: by.name, cancellable: true }
      return await core.tasks.start(spec, async task => {
        if (isOff) task.log(`${by.name} has confirmed that ${failed.name} is powered off.`)
        for (const refusal of refusals) task.log(refusal)
        const volumeIds = possible.flatMap(({ vm }) => volumeIdsOf(vm))
        if (isOff) await takeVolumes(failed, task, volumeIds)
        await run(possible, failed, task)
      })
    },
  }
}
