import type { RollingRestart } from '../../../../mgmt/api-types.ts'
import type { Tone } from '../../ui/Badge.tsx'

type HostOfAll = RollingRestart['hosts'][number]

const STEPS: Record<HostOfAll['step'], string> = {
  waiting: 'Waiting',
  preparing: 'Preparing',
  emptying: 'Entering maintenance mode',
  restarting: 'Restarting',
  returning: 'Running health checks',
  done: 'Done',
}

export const rollingTitle = ({ version }: Pick<RollingRestart, 'version'>): string =>
  version === null ? 'Rolling restart' : `Rolling update to version ${version}`

/** The status of a host in a rolling restart. */
export function stepBadge(
  { id, step, isSkipped }: Pick<HostOfAll, 'id' | 'step' | 'isSkipped'>,
  { status, error, version }: Pick<RollingRestart, 'status' | 'error' | 'version'>,
): { tone: Tone; label: string; busy?: boolean } {
  if (error?.hostId === id) return { tone: 'bad', label: 'Failed' }
  if (step === 'done') return { tone: 'ok', label: isSkipped ? `Already on version ${version}` : STEPS.done }
  const isActive = status === 'running' || status === 'stopping'
  if (step === 'waiting' || !isActive) return { tone: 'neutral', label: STEPS.waiting }
  return { tone: 'info', label: STEPS[step], busy: true }
}
