import type { MonitoringPort } from '../monitoring.port.ts'
import type { Problem } from './problems.rules.ts'

export function keyProblems(
  { id, name }: { id: string; name: string },
  { isRotationInterrupted, removedHosts, hasUnreadableSecrets }: Awaited<ReturnType<MonitoringPort['keys']>>,
): Problem[] {
  const common = {
    kind: 'service',
    resource: { kind: 'hosts', id, name },
    page: '/settings?tab=secrets',
    raiseAfter: 0,
  } as const
  const interrupted: Problem = {
    ...common,
    subject: `${id} key rotation`,
    severity: 'warning',
    title: `The key rotation on ${name} is incomplete`,
    message: 'Removed hosts may not be locked out, and no host can join. Rotate the keys again.',
  }
  const unreadable: Problem = {
    ...common,
    subject: `${id} secrets`,
    severity: 'critical',
    title: `${name} cannot decrypt some secrets`,
    message: 'Their key is missing or damaged. Replace the secrets that are listed as unreadable.',
  }
  const notLockedOut = removedHosts.map(
    (removed): Problem => ({
      ...common,
      subject: `${id} lock-out of ${removed}`,
      severity: 'warning',
      title: `The removed host ${removed} still has valid keys`,
      message:
        'It can read and change the cluster until the keys are rotated. That happens automatically when all hosts are online, run the same version, and migrate no VM.',
      raiseAfter: 300,
    }),
  )
  return [
    ...notLockedOut,
    ...(isRotationInterrupted ? [interrupted] : []),
    ...(hasUnreadableSecrets ? [unreadable] : []),
  ]
}
