import { ApiError } from '../../core/api/errors.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import { dataOfVm } from '../intent.rules.ts'
import type { StoredVm } from '../vm.store.ts'
import { checkSpaceForOneMore, checkTake, whyNoMemoryOf } from './snapshot.checks.ts'
import type { SnapshotContext, Work } from './snapshot.context.ts'
import type { Revert } from './snapshot.revert.ts'
import type { SnapshotRevert } from './snapshot.schema.ts'
import { takeSnapshot } from './snapshot.take.ts'
import { nameBeforeRevert } from './snapshot-name.rules.ts'

/** A state that cannot be saved, such as a damaged one, is never discarded instead: the user has to say so. */
function explain(cause: unknown): never {
  if (!(cause instanceof ApiError)) throw cause
  const message = `The current state cannot be saved, so nothing is reverted. ${cause.message} You can also discard the current state.`
  throw new ApiError(cause.code, message, { details: { ...cause.details, field: 'discardCurrentState' }, cause })
}

/** Checks that the current state can be saved before a revert, and returns the step that does it, if one is needed. */
export async function planSaving(
  context: SnapshotContext,
  vm: StoredVm,
  revert: Revert,
  { saveAs, discardCurrentState }: SnapshotRevert,
): Promise<((task: Work) => Promise<void>) | undefined> {
  const { vms, snapshots } = context
  if (discardCurrentState && saveAs !== undefined)
    throw new ApiError('invalid_request', 'Specify either saveAs or discardCurrentState, not both.', {
      details: { field: 'saveAs' },
    })
  if (discardCurrentState) checkLoss({ losses: [dataOfVm(vm, 'The current state')], accepts: ['data'] })
  if (discardCurrentState || (vm.config.disks.length === 0 && saveAs === undefined)) return undefined
  // A state that the user has not named is kept like something in the recycle bin. Without one, it stays.
  const hours = saveAs === undefined ? await context.storage.bin.hoursFor(vm) : 0
  const undoesRevert = hours > 0
  try {
    checkTake(context, vm, { undoesRevert })
    await checkSpaceForOneMore(context, vm, { undoesRevert })
  } catch (error) {
    explain(error)
  }
  return async task => {
    const taken = snapshots.ofVm(vm.id).map(({ config }) => config.title)
    const name = saveAs ?? nameBeforeRevert(revert.snapshot.config.title, taken)
    const mayLeavePool = !(await context.storage.isAnyEncrypted(vm.config.disks))
    const memory =
      revert.memory &&
      mayLeavePool &&
      vms.view(vm).state.power === 'running' &&
      whyNoMemoryOf(context, vm) === undefined
    task.log(`Taking the snapshot "${name}"`)
    const expiry = undoesRevert && { undoesRevert, expiresAt: new Date(Date.now() + hours * 3_600_000).toISOString() }
    await takeSnapshot(
      context,
      vms.require(vm.id),
      { name, description: '', memory, quiesce: false, ...expiry },
      task,
    ).catch(explain)
  }
}
