import { mibText } from '../../host/memory/budget.rules.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import type { Problem } from './problems.rules.ts'

const NAMED = 5
const list = new Intl.ListFormat('en-GB')
const someOf = (names: readonly string[]) =>
  list.format(names.length > NAMED ? [...names.slice(0, NAMED), `${names.length - NAMED} more`] : names)

/** The problems in the memory budget of a host. */
export function memoryProblems({ id, name, state: { memory } }: Host): Problem[] {
  if (memory === undefined) return []
  const { promisedMiB, budgetMiB, limitPercent, killedVms, ksmBlockedBy } = memory
  const problems: Problem[] = []
  const add = (topic: string, severity: Problem['severity'], title: string, message: string) => {
    const where = { resource: { kind: 'hosts', id, name }, page: `/hosts/${id}`, subject: `${id} ${topic}` } as const
    problems.push({ ...where, kind: 'memory', severity, title, message })
  }
  if (promisedMiB > budgetMiB)
    add(
      'budget',
      'warning',
      `${name} exceeds its memory budget`,
      `It has promised ${mibText(promisedMiB)} to VMs, and its budget is ${mibText(budgetMiB)}. If the guests use all of it, the kernel will kill VMs. Migrate or shut down VMs, or ${limitPercent === null ? 'allow overcommitment' : 'raise the limit'} in the memory settings.`,
    )
  if (killedVms.length > 0)
    add(
      'kills',
      'critical',
      `${name} ran out of memory`,
      `In the last 24 hours, the kernel killed ${someOf(killedVms.map(vm => vm.name))} for lack of memory. Migrate VMs to other hosts, or reduce their memory.`,
    )
  if (ksmBlockedBy.length > 0)
    add(
      'ksm',
      'warning',
      `KSM cannot run on ${name}`,
      `It would merge pages of VMs outside the default project, which an earlier version or another tool has started: ${someOf(ksmBlockedBy)}. Shut them down and start them again.`,
    )
  return problems
}
