import type { Problem } from './problems.rules.ts'

export function resourcePoolProblems(
  { id, name }: { id: string; name: string },
  failure: string | undefined,
): Problem[] {
  if (failure === undefined) return []
  return [
    {
      kind: 'service',
      resource: { kind: 'hosts', id, name },
      subject: `${id} resource pools`,
      page: '/resource-pools',
      severity: 'warning',
      title: `${name} cannot apply the CPU settings of resource pools`,
      message: `Its VMs may get more or less CPU time than they should. It keeps trying; check its log. ${failure}`,
    },
  ]
}
