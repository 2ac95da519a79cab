import type { UpdateFeed } from '../../updates/feed/feed.schema.ts'
import type { Problem } from './problems.rules.ts'

const DAY_SECONDS = 86_400

/** A new version, and a feed that may hide one. `host` is the one that has read the feed. */
export function feedProblems(
  { id, name }: { id: string; name: string },
  isCluster: boolean,
  { available, status, problem }: UpdateFeed,
): Problem[] {
  const page = isCluster ? '/cluster?tab=updates' : `/hosts/${id}?tab=updates`
  const common = { kind: 'update', resource: { kind: 'hosts', id, name }, page } as const
  const problems: Problem[] = []
  if (available !== null) {
    const { version, hasSecurityFixes, summary } = available
    problems.push({
      ...common,
      // A later version is a new alert, even if this one was acknowledged.
      subject: `available ${version} ${hasSecurityFixes}`,
      severity: hasSecurityFixes ? 'critical' : 'info',
      title: hasSecurityFixes
        ? `A security update is available: version ${version}`
        : `Version ${version} is available`,
      message: `${summary} ${hasSecurityFixes ? 'Update as soon as you can.' : 'Update when it suits you.'}`.trim(),
    })
  }
  if (problem !== null) {
    const isOutage = status === 'unreachable'
    problems.push({
      ...common,
      subject: `feed ${status}`,
      severity: 'warning',
      title: isOutage ? 'The update feed is not reachable' : 'The update feed cannot be trusted',
      message: `${problem} You may be missing security updates.`,
      raiseAfter: isOutage ? DAY_SECONDS : 0,
    })
  }
  return problems
}
