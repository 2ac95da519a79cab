import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { withResult } from '../../core/tasks/with-result.ts'
import { type Contents, parseContents } from '../backup/contents.ts'
import { planBootTest } from '../backup/restore/boot-test.ts'
import { createInTask, defineNewVm, type NewVm, planNewVm, withNewNics } from '../backup/restore/new-vm.ts'
import { onOverlays } from '../backup/restore/volumes.ts'
import { VmRestore } from '../backup/restore.schema.ts'
import { withoutAddresses } from '../devices/device-config.ts'
import { runSteps } from '../lifecycle/vm.steps.ts'
import type { Caller } from '../restrictions/restrictions.ts'
import type { TestNetworks } from '../test-vms/networks.ts'
import { startTestVm } from '../test-vms/test-vm.ts'
import { AGENT_SECONDS } from '../test-vms/watch.ts'
import type { StoredVm } from '../vm.store.ts'
import { replaceDisks, replacedVmOf } from './replace.ts'
import type { StandbyContext } from './standby.context.ts'
import type { Held, StoredStandby } from './standby.kind.ts'
import { chosenNetworks, standbyRef, volumeOf } from './standby.rules.ts'
import type { StandbyVmFailover } from './standby.schema.ts'
import { type Attempt, announceTakeover, recordingTakeover } from './takeover.ts'
import { finishUpdate } from './update.ts'

/** The two ways to start a standby: on overlays for a test, and on its own disks for good. */

/** What a recovery plan adds to a test. */
export interface PlanTest {
  end: AbortSignal
  /** Tests with the same key share their temporary bridges. */
  key: string
  bridges: TestNetworks
  /** By the name of the source's network. Unless it is one for tests, a temporary bridge stands in for it. */
  networkFor(name: string): { networkId: string; isForTests: boolean } | undefined
  onStarted(test: { vmId: string; stateTime: string }): void
}

export type Failover = StandbyVmFailover & { attempt?: Attempt | undefined }

/** `kind` is that of its task; `end` ends it early, without failing. */
type StandbyTest = { kind: string; seconds: number; end: AbortSignal; ofPlan: PlanTest | undefined }

const withVolumes = (plan: NewVm, volumeIdOf: (diskId: string) => string): NewVm => ({
  ...plan,
  disks: plan.disks.map(each => ({ ...each, disk: { ...each.disk, volumeId: volumeIdOf(each.disk.id) } })),
})

/** The guest finds its adapters with their MAC and PCI addresses. */
function withAdapters(plan: NewVm, contents: Contents, { key, bridges, networkFor }: PlanTest) {
  const { config, layout } = withNewNics(contents.config, contents.layout)
  const adapters = config.nics.flatMap(nic => {
    const found = networkFor(contents.networks[nic.networkId] ?? nic.networkId)
    return found ? { ...found, nic: { ...withoutAddresses(nic), networkId: found.networkId } } : []
  })
  const nics = adapters.flatMap(({ nic, isForTests }) => (isForTests ? nic : []))
  const record = { ...plan.record, config: { ...plan.record.config, nics } }
  return { plan: { ...plan, record, layout }, network: { nics: adapters.map(({ nic }) => nic), key, bridges } }
}

export async function startTest(context: StandbyContext, standby: StoredStandby, test: StandbyTest, by: Requestor) {
  const { standbys } = context
  const { kind, seconds, end, ofPlan } = test
  const held = await standbys.requireHeld(standby)
  const contents = parseContents(held.contents)
  const plan = await planBootTest(context, { ...contents, name: standby.name })
  let current = held
  return await startTestVm(context, {
    ...(ofPlan ? withAdapters(plan, contents, ofPlan) : { plan }),
    task: { kind, title: `Test standby VM ${standby.name}`, by, more: [standbyRef(standby)] },
    hasAgent: contents.hasAgent,
    excludedDisks: contents.excludedDisks,
    bootSeconds: contents.hasAgent ? AGENT_SECONDS : seconds,
    keep: { seconds, end },
    takesScreenshots: false,
    async withDisks(vm, task, boot) {
      await finishUpdate(context, standby, task)
      current = await standbys.requireHeld(standby)
      const diskIdsOf = ({ disks }: Held) => disks.map(({ id }) => id).join()
      // A replica is updated all the time, which only matters if its disks are others.
      if (standby.config.replication ? diskIdsOf(current) !== diskIdsOf(held) : current.backupTime !== held.backupTime)
        throw new ApiError('locked', `"${standby.name}" has just been updated. Try again.`)
      task.log(`Testing the state of ${current.backupTime}`)
      const disks = plan.disks.map(({ disk }) => ({ ...disk, volumeId: volumeOf(current, disk.id) }))
      return await boot(await onOverlays(context, vm, disks, task))
    },
    onStarted: vmId => ofPlan?.onStarted({ vmId, stateTime: current.backupTime }),
    onResult: ({ status, message }) =>
      standbys.change(standby, { lastTest: { status, message, at: new Date().toISOString() } }),
  })
}

export async function planFailover(
  context: StandbyContext,
  standby: StoredStandby,
  wanted: StandbyVmFailover,
  by: Caller,
) {
  const held = await context.standbys.requireHeld(standby)
  const contents = parseContents(held.contents)
  const nics = chosenNetworks(standby.config, contents, wanted)
  const start = wanted.start && !contents.config.template
  // Its source is superseded, so it must not become a copy with other addresses.
  const identity = standby.config.replication?.siteId ? 'takeover' : undefined
  const plan = await planNewVm(
    context,
    contents,
    VmRestore.parse({ name: wanted.name ?? standby.name, nics, start, identity }),
    by,
  )
  return { plan: withVolumes(plan, id => volumeOf(held, id)), start, backupTime: held.backupTime }
}

/** The volumes were not created for the VM, so undoing its creation leaves them to the standby. */
export async function failOver(
  context: StandbyContext,
  standby: StoredStandby,
  { attempt, ...wanted }: Failover,
  by: Requestor,
  task: TaskContext,
): Promise<void> {
  const { core, standbys, tools } = context
  if (standby.config.replication) await context.ports.replicas.seal(standby)
  await finishUpdate(context, standby, task)
  const replaced = replacedVmOf(context, standby)
  if (replaced)
    return await recordingTakeover(context, standby, { vmId: replaced.id, attempt }, () =>
      replaceDisks(context, standby, replaced, wanted, task),
    )
  const { plan, start, backupTime } = await planFailover(context, standby, wanted, by)
  for (const { disk } of plan.disks) await tools.storage.refuseIncomplete(disk.volumeId, undefined)
  task.signal.throwIfAborted()
  const { name } = plan.record
  for (const note of plan.notes) task.log(note)
  task.log(`Creating ${name} from the state of ${backupTime}`)
  const complete = async ({ id }: StoredVm, own: TaskContext) => {
    await defineNewVm(context, plan)
    await runSteps(tools, id, [{ kind: 'setReady' }], own)
    await standbys.forget(standby)
    await announceTakeover(context, standby)
    if (start) await runSteps(tools, id, [{ kind: 'start' }], own)
  }
  const spec = { kind: 'vm.restore', title: `Create ${name} from its standby`, by }
  await recordingTakeover(context, standby, { vmId: plan.record.id, attempt }, async () => {
    const { result } = await withResult(
      core.tasks,
      async keep => (await createInTask(context, plan, spec, (vm, own) => keep(complete(vm, own)))).task,
    )
    await result
  })
}
