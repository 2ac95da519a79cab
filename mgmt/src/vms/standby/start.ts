import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { repeatEvery } from '../../core/lib/repeat.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { withResult } from '../../core/tasks/with-result.ts'
import { type Contents, parseContents } from '../backup/contents.ts'
import { hasHalted, planBootTest, watchBoot, withExclusions } from '../backup/restore/boot-test.ts'
import { createInTask, defineNewVm, type NewVm, planNewVm } from '../backup/restore/new-vm.ts'
import { createOverlay } from '../backup/restore/volumes.ts'
import { VmRestore } from '../backup/restore.schema.ts'
import { runSteps } from '../lifecycle/vm.steps.ts'
import type { Caller } from '../restrictions/restrictions.ts'
import type { StoredVm } from '../vm.store.ts'
import { replaceDisks, replacedVmOf } from './replace.ts'
import type { StandbyContext } from './standby.context.ts'
import type { Held, StoredStandby } from './standby.kind.ts'
import { chosenNetworks, standbyRef, volumeOf } from './standby.rules.ts'
import type { StandbyVmFailover } from './standby.schema.ts'
import { type Attempt, announceTakeover, recordingTakeover } from './takeover.ts'
import { finishUpdate } from './update.ts'

/** The two ways to start a standby: on overlays for a test, and on its own disks for good. */

export const AGENT_SECONDS = 600
const PROGRESS_MS = 1_000

/** What a recovery plan adds to a test. */
export interface PlanTest {
  end: AbortSignal
  /** Defines the temporary VM, with network adapters. */
  define(plan: NewVm, contents: Contents): Promise<void>
  onStarted(test: { vmId: string; stateTime: string }): void
}

export type Failover = StandbyVmFailover & { attempt?: Attempt | undefined }

/** `kind` is that of its task; `end` ends it early, without failing. */
type StandbyTest = { kind: string; seconds: number; end: AbortSignal; ofPlan: PlanTest | undefined }

const withVolumes = (plan: NewVm, volumeIdOf: (diskId: string) => string): NewVm => ({
  ...plan,
  disks: plan.disks.map(each => ({ ...each, disk: { ...each.disk, volumeId: volumeIdOf(each.disk.id) } })),
})

async function linkDisks(context: StandbyContext, vm: StoredVm, held: Held, task: TaskContext): Promise<Held> {
  const disks: Held['disks'] = []
  for (const [at, disk] of held.disks.entries())
    disks.push({ ...disk, volumeId: await createOverlay(context, vm, disk.volumeId, at + 1, task) })
  return { ...held, disks }
}

/** Records whether the guest boots, and then leaves it to the user. */
async function observe(
  context: StandbyContext,
  standby: StoredStandby,
  { vmId, seconds, end }: StandbyTest & { vmId: string },
  { hasAgent, excludedDisks }: Contents,
  task: TaskContext,
): Promise<void> {
  const began = performance.now()
  const elapsed = () => Math.round((performance.now() - began) / 1000)
  const progress = () => task.progress(Math.min(elapsed(), seconds), seconds)
  const signal = AbortSignal.any([task.signal, end])
  const limit = hasAgent ? Math.min(seconds, AGENT_SECONDS) : seconds
  const outcome = await watchBoot(context, vmId, { hasAgent, limit }, { ...task, signal, progress }).then(
    result => (result.status === 'unconfirmed' ? { ...result, message: `The VM ran for ${limit} s.` } : result),
    error => {
      if (!end.aborted) throw error
      return { status: 'unconfirmed' as const, message: `The VM ran for ${elapsed()} s.` }
    },
  )
  const { status } = outcome
  const message = withExclusions(outcome.message, excludedDisks)
  task.log(message)
  await context.standbys.change(standby, { lastTest: { status, message, at: new Date().toISOString() } })
  if (end.aborted) return
  using _progress = repeatEvery(PROGRESS_MS, progress)
  await context.observer
    .until(vmId, hasHalted, 1000 * (seconds - elapsed()), signal)
    .catch(() => task.signal.throwIfAborted())
}

export async function startTest(context: StandbyContext, standby: StoredStandby, test: StandbyTest, by: Requestor) {
  const { standbys, driver, tools } = context
  const held = await standbys.requireHeld(standby)
  const contents = parseContents(held.contents)
  const plan = await planBootTest(context, { ...contents, name: standby.name })
  const spec = { kind: test.kind, title: `Test standby VM ${standby.name}`, by, more: [standbyRef(standby)] }
  return await createInTask(context, plan, spec, async (vm, task) => {
    await finishUpdate(context, standby, task)
    const current = await standbys.requireHeld(standby)
    const diskIdsOf = ({ disks }: Held) => disks.map(({ id }) => id).join()
    // A replica is updated all the time, which only matters if its disks are others.
    if (standby.config.replication ? diskIdsOf(current) !== diskIdsOf(held) : current.backupTime !== held.backupTime)
      throw new ApiError('locked', `"${standby.name}" has just been updated. Try again.`)
    const linked = await linkDisks(context, vm, current, task)
    const onOverlays = withVolumes(plan, id => volumeOf(linked, id))
    if (test.ofPlan) await test.ofPlan.define(onOverlays, contents)
    else await tools.prepareCpu(await defineNewVm(context, onOverlays))
    const isolation = test.ofPlan ? 'in test networks' : 'without network adapters'
    task.log(`Starting ${vm.name} from the state of ${current.backupTime}, ${isolation}`)
    await driver.act(vm.id, 'start')
    test.ofPlan?.onStarted({ vmId: vm.id, stateTime: current.backupTime })
    await observe(context, standby, { ...test, vmId: vm.id }, contents, task)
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
