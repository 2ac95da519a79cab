import { VmRestore } from '../../backups/catalog/restore.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { parseContents } from '../../vms/backup/contents.rules.ts'
import type { Caller, TestNetworkChoice } from '../../vms/recoverable/recoverable.port.ts'
import { planArrival, refuseTrunks, type WantedMappings } from './arrival.ts'
import { replaceDisks, replacedVmOf } from './replace.ts'
import type { StandbyContext } from './standby.context.ts'
import type { Held, StoredStandby } from './standby.kind.ts'
import { chosenNetworks, standbyRef, volumeOf } from './standby.rules.ts'
import type { StandbyVmFailover } from './standby.schema.ts'
import { previewState, takeState } from './take-state.ts'
import { type Attempt, announceTakeover, recordingTakeover } from './takeover.ts'
import { finishUpdate } from './update.ts'

/** The two ways to start a standby: on overlays for a test, and on its own disks for good. */

/** What a recovery plan adds to a test. */
export interface PlanTest extends TestNetworkChoice {
  end: AbortSignal
  mappings: WantedMappings
  onStarted(test: { vmId: string; stateTime: string }): void
}

export type Failover = StandbyVmFailover & WantedMappings & { attempt?: Attempt | undefined }

/** `kind` is that of its task; `end` ends it early, without failing. */
type StandbyTest = {
  kind: string
  seconds: number
  end: AbortSignal
  at: string | undefined
  ofPlan: PlanTest | undefined
}

export async function startTest(context: StandbyContext, standby: StoredStandby, test: StandbyTest, by: Requestor) {
  const { standbys } = context
  const { kind, seconds, end, ofPlan } = test
  const { points } = context.ports.replicas
  const point = await points.choose(standby, { at: test.at, keepPoints: false })
  const { held } = point
  const sent = { ...parseContents(held.contents), name: standby.name }
  const { contents, arrival } = await planArrival(context, standby, sent, ofPlan?.mappings ?? {})
  let current = held
  return await context.vms.copies.test(contents, {
    task: { kind, title: `Test standby VM ${standby.name}`, by, more: [standbyRef(standby)] },
    seconds,
    end,
    networks: ofPlan,
    // Beside its source, it would count against the quota of their project a second time.
    arrival: context.vms.find(sent.id) && !standby.config.replication?.siteId ? undefined : arrival,
    async prepare(task) {
      if (point.commit) {
        // Logs are only written to the overlays, so this also works when the replica cannot apply them.
        for (const { volumeId } of held.disks) await context.ports.storage.layers.connect(volumeId)
        return diskId => volumeOf(held, diskId)
      }
      await finishUpdate(context, standby, task)
      current = await standbys.requireHeld(standby)
      const diskIdsOf = ({ disks }: Held) => disks.map(({ id }) => id).join()
      // A replica is updated all the time, which only matters if its disks are others.
      if (standby.config.replication ? diskIdsOf(current) !== diskIdsOf(held) : current.backupTime !== held.backupTime)
        throw new ApiError('locked', `"${standby.name}" has just been updated. Try again.`)
      task.log(`Testing the state of ${current.backupTime}`)
      return diskId => volumeOf(current, diskId)
    },
    async onOverlays(overlayOf, task) {
      if (point.commit) await points.restore(standby, point, overlayOf, task)
    },
    onStarted: vmId => ofPlan?.onStarted({ vmId, stateTime: current.backupTime }),
    onResult: ({ status, message }) =>
      standbys.change(standby, {
        lastTest: { status, message, at: new Date().toISOString(), pointAt: point.commit?.capturedAt },
      }),
  })
}

/** `taken` is the state that a failover has already prepared. */
export async function planFailover(
  context: StandbyContext,
  standby: StoredStandby,
  wanted: StandbyVmFailover & WantedMappings,
  by: Caller,
  taken?: Held,
) {
  const held = taken ?? (await previewState(context, standby, wanted))
  const sent = parseContents(held.contents)
  const { contents, arrival, ...mapped } = await planArrival(context, standby, sent, wanted)
  // Adapters that come back are on networks of this site already.
  const nics = chosenNetworks(standby.config, sent, mapped.mappings)
  const start = wanted.start && !contents.config.template
  // Its source is superseded, so it must not become a copy with other addresses.
  const identity = standby.config.replication?.siteId ? 'takeover' : undefined
  const restore = VmRestore.parse({ name: wanted.name ?? mapped.name, nics, start, identity, disconnected: false })
  const copy = { contents, arrival, volumeOf: (diskId: string) => volumeOf(held, diskId) }
  const planned = await context.vms.copies.plan(copy, restore, by)
  await refuseTrunks(context, planned.vm, mapped.groupName)
  return { ...mapped, ...planned, notes: [...planned.notes, ...mapped.notes], held }
}

/** The volumes were not created for the VM, so undoing its creation leaves them to the standby. */
export async function failOver(
  context: StandbyContext,
  standby: StoredStandby,
  { attempt, ...wanted }: Failover,
  by: Requestor,
  task: TaskContext,
): Promise<void> {
  const { ports } = context
  const { held, release } = await takeState(context, standby, wanted, task)
  const replaced = replacedVmOf(context, standby)
  if (replaced)
    return await recordingTakeover(context, standby, { vmId: replaced.id, attempt, held }, () =>
      replaceDisks(context, standby, replaced, { wanted, held, release }, task),
    )
  const { id, name, notes, create } = await planFailover(context, standby, wanted, by, held)
  for (const { volumeId } of held.disks) await ports.storage.refuseIncomplete(volumeId, undefined)
  task.signal.throwIfAborted()
  for (const note of notes) task.log(note)
  task.log(`Creating ${name} from the state of ${held.backupTime}`)
  const onReady = async () => {
    await release()
    await announceTakeover(context, standby)
  }
  await recordingTakeover(context, standby, { vmId: id, attempt, held }, () =>
    create({ title: `Create ${name} from its standby`, by, onReady }),
  )
}
