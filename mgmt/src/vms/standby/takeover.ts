import { readKind } from '../../core/kinds/kind-reader.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import { parseContents } from '../backup/contents.ts'
import { takeoverStore } from '../recovery-plans/takeover.store.ts'
import { type StoredStandby, standbyKind } from './standby.kind.ts'
import { isHandedOver } from './update.ts'

/** Records how a promotion has ended. The caller has the lock of the standby. */
export async function settleTakeover(context: BackupContext, standbyId: string): Promise<void> {
  const { core, records } = context
  const takeovers = takeoverStore(core)
  const takeover = await takeovers.getConfirmed(standbyId)
  if (takeover?.status !== 'promoting') return
  const standby = await readKind(core.store, standbyKind).get(standbyId)
  const isReady = records.find(takeover.vm?.vmId ?? '')?.phase === 'ready'
  // Within a cluster, the VM existed before.
  const isDone = isReady && (takeover.siteId !== null || !standby || (await isHandedOver(context, standby)))
  if (isDone) await takeovers.records.put(standbyId, { ...takeover, status: 'done' })
  else await takeovers.records.delete(standbyId)
}

/** Runs the step that gives the disks of a standby to a VM, so that its source and its recovery plans learn of it. */
export async function recordingTakeover(
  context: BackupContext,
  standby: StoredStandby,
  { vmId, attemptId }: { vmId: string; attemptId: string | null },
  promote: () => Promise<void>,
): Promise<void> {
  if (context.core.level.current() < 3) return await promote()
  const { contents, backupTime: stateTime } = await context.standbys.requireHeld(standby)
  const { hasAgent } = parseContents(contents)
  await takeoverStore(context.core).promote(standby, attemptId, { vmId, hasAgent, stateTime })
  await promote().finally(() => settleTakeover(context, standby.id))
}
