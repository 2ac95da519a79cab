import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { parseContents } from '../../vms/backup/contents.rules.ts'
import { identityOf } from '../recovery-plans/holder/holder.rules.ts'
import { TargetSettings } from '../recovery-plans/plan.kind.ts'
import { takeoverStore } from '../recovery-plans/takeover.store.ts'
import type { StandbyContext } from './standby.context.ts'
import { type Held, type StoredStandby, standbyKind } from './standby.kind.ts'
import { allVolumeIds } from './standby.store.ts'
import { isOfVm } from './update.ts'

/** A planned failover. Its source has been off since this time, by the clock of the standby's host. */
export type Attempt = { id: string; offSince: string }

/** Records how a promotion has ended. The caller has the lock of the standby. */
export async function settleTakeover(context: StandbyContext, standbyId: string): Promise<void> {
  const { core, vms } = context
  const takeovers = takeoverStore(core)
  const takeover = await takeovers.getConfirmed(standbyId)
  if (takeover?.status !== 'promoting') return
  const standby = await readKind(core.store, standbyKind).get(standbyId)
  const isReady = vms.find(takeover.vm?.vmId ?? '')?.phase === 'ready'
  // Within a cluster, the VM existed before.
  const isDone =
    isReady &&
    (takeover.siteId !== null ||
      !standby ||
      allVolumeIds(await context.standbys.get(standby)).some(id => isOfVm(context, id)))
  if (isDone && takeover.vm && (takeover.siteId || takeover.claim))
    await context.ports.recovery.claim(takeover.vm.vmId, takeover.claim)
  if (isDone) await takeovers.records.put(standbyId, { ...takeover, status: 'done' })
  else await takeovers.records.delete(standbyId)
}

/** Runs the step that gives the disks of a standby to a VM, so that its source and its recovery plans learn of it. */
export async function recordingTakeover(
  context: StandbyContext,
  standby: StoredStandby,
  { vmId, attempt, held }: { vmId: string; attempt: Attempt | undefined; held: Held },
  promote: () => Promise<void>,
): Promise<void> {
  const { contents, backupTime: stateTime } = held
  // A replica with a damaged log goes back to an earlier state.
  if (attempt && stateTime < attempt.offSince)
    throw new ApiError('illegal_state', `The replica of "${standby.name}" has lost its last changes. Try again.`)
  const parsed = parseContents(contents)
  const claim = await context.ports.recovery.prepareClaim(identityOf(parsed), standby)
  const vm = { vmId, hasAgent: parsed.hasAgent, stateTime }
  const mayReturn = standby.config.replication?.siteId
  const outcome = { vm, ...(claim && { claim }), ...(mayReturn && { settings: TargetSettings.parse(standby.config) }) }
  await takeoverStore(context.core).promote(standby, attempt?.id ?? null, outcome)
  await promote().finally(() => settleTakeover(context, standby.id))
}

/** Makes this site the holder, and lets a source that still responds disconnect its VM before the new one starts. */
export async function announceTakeover(context: StandbyContext, standby: StoredStandby): Promise<void> {
  await settleTakeover(context, standby.id)
  const { vm } = (await takeoverStore(context.core).get(standby.id)) ?? {}
  if (vm) await context.ports.recovery.announce(vm.vmId, standby)
}
