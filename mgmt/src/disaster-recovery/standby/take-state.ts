import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { PointChoice } from './points.schema.ts'
import type { StandbyContext } from './standby.context.ts'
import type { Held, StoredStandby } from './standby.kind.ts'
import { finishUpdate, isHandedOver } from './update.ts'

/** The disks that a failover gives to its VM: those of the standby, or copies of them. */

export const POINTS_LOST = 'Its earlier recovery points were not kept, because its disks could not be cloned instantly.'

export interface TakenState {
  held: Held
  /** Called when the VM has the volumes. */
  release(): Promise<void>
}

/** The state that a failover would start from. It changes nothing. */
export async function previewState({ ports }: StandbyContext, standby: StoredStandby, choice: PointChoice) {
  const point = await ports.replicas.points.choose(standby, choice)
  await ports.replicas.points.requireRoom(point)
  return point.held
}

function withWayOut(cause: unknown): never {
  if (!(cause instanceof ApiError) || cause.code !== 'no_space') throw cause
  const advice = 'An earlier recovery point needs no space, if you fail over without keeping the other points.'
  throw new ApiError(cause.code, `${cause.message} ${advice}`, { cause })
}

/** The caller has the lock of the standby. */
export async function takeState(
  context: StandbyContext,
  standby: StoredStandby,
  choice: PointChoice,
  task: TaskContext,
): Promise<TakenState> {
  const { standbys } = context
  const { replicas } = context.ports
  if (standby.config.replication) await replicas.seal(standby)
  // What has already failed over is refused by `finishUpdate`.
  let point = (await isHandedOver(context, standby)) ? undefined : await replicas.points.choose(standby, choice)
  const hadPoints = point?.isOptional || point?.losesPoints
  const isRoutine = choice.at === undefined && standby.config.enabled
  if (point?.keepsPoints && isRoutine) {
    // Applying the queued logs discards a damaged one, which would fail the copy.
    await finishUpdate(context, standby, task).catch(withWayOut)
    point = await replicas.points.choose(standby, choice)
  }
  if (point?.keepsPoints) {
    // Until the VM has the copies, the seal keeps cycles out, and so keeps points from expiring.
    const release = async () => {
      await standbys.pause(standby)
      const expires = isRoutine && context.core.level.current() >= 5
      await standbys.change(standby, { failedOverAt: expires ? new Date().toISOString() : undefined })
      if (expires) task.log('The standby is paused, and is deleted when its recovery points have had their hours')
      else task.log('The standby is paused. Delete it when the VM has proven good')
    }
    try {
      return { held: await replicas.points.copy(standby, point, task), release }
    } catch (error) {
      if (!point.isOptional || task.signal.aborted) throw error
      context.core.log.warn({ err: error, standby: standby.name }, 'the disks of a standby were not cloned')
    }
  }
  if (point && !point.isNewest) await replicas.points.rewind(standby, point, task)
  await finishUpdate(context, standby, task).catch(standby.config.replication ? withWayOut : undefined)
  const release = async () => {
    await standbys.forget(standby)
    if (hadPoints) task.log(POINTS_LOST)
  }
  return { held: await standbys.requireHeld(standby), release }
}
