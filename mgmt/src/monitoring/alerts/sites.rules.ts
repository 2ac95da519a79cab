import type { Site } from '../../sites/site.schema.ts'
import type { Problem } from './problems.rules.ts'

export function siteProblems({ id, name, state: { status, problem } }: Site): Problem[] {
  if (problem === null) return []
  const isRemoved = status === 'removed'
  return [
    {
      kind: 'service',
      severity: 'warning',
      resource: { kind: 'sites', id, name },
      page: '/sites',
      subject: `site ${id}`,
      title: `The site ${name} ${isRemoved ? 'has removed this site' : 'is not responding'}`,
      message: isRemoved
        ? problem
        : `${problem} Its VMs may still be running. Check its hosts and the network in between.`,
      // Longer than a restart of its service.
      raiseAfter: isRemoved ? 0 : 60,
    },
  ]
}
