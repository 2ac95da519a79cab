import type { Problem } from './problems.rules.ts'

export function keyProblems(
  { id, name }: { id: string; name: string },
  { isRotationInterrupted, hasUnreadableSecrets }: { isRotationInterrupted: boolean; hasUnreadableSecrets: boolean },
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
  return [...(isRotationInterrupted ? [interrupted] : []), ...(hasUnreadableSecrets ? [unreadable] : [])]
}
