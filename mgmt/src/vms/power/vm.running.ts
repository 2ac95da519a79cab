import { ApiError } from '../../core/api/errors.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import type { VmContext } from '../vm.context.ts'
import type { GuestPort, RunningVm } from '../vm.port.ts'

/** The VMs that are on, including those of other tools. */
export async function runningOn(
  { core, records, observer }: Pick<VmContext, 'core' | 'records' | 'observer'>,
  hostId: string,
): ReturnType<GuestPort['running']> {
  if (!observer.known) throw new ApiError('unavailable', 'The virtualisation service of the host does not respond.')
  const on = [...observer.all()].filter(
    ({ id, power }) => (records.find(id)?.hostId ?? core.hostId) === hostId && power !== 'off' && power !== 'crashed',
  )
  return on.map(({ id, name, power, live }) => {
    const startPosition = records.find(id)?.config.startOrder?.position
    return { id, name, isPaused: power === 'paused', startPosition, memoryMiB: live?.memoryMiB }
  })
}

export const runningVms = ({
  core,
  records,
  observer,
}: Pick<VmContext, 'core' | 'records' | 'observer'>): RunningVm[] =>
  [...observer.all()].flatMap(({ id, power, live, startedAt }) => {
    const record = records.find(id)
    if (power !== 'running' || live === null || record === undefined || !core.owns(record)) return []
    // A test VM never becomes ready, and its project is not charged for it.
    if (record.phase === 'creating') return []
    return {
      id,
      projectId: projectIdOf(record),
      revision: record.revision,
      cpus: live.cpus,
      memoryMiB: live.memoryMiB,
      startedAt,
    }
  })
