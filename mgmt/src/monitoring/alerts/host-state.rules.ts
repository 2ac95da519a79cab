import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { DamagedFile } from '../../core/state/files.rules.ts'
import { describeLargest, FREE_UP, type Shortage } from '../../core/state/space.rules.ts'
import type { Problem } from './problems.rules.ts'

/** Problems with what a host stores about itself. Pure. */

type Named = Pick<ResourceRef, 'id' | 'name'>

const CRITICAL_PERCENT = 95
const DAY_MS = 86_400_000

const about = ({ id, name }: Named, subject: string, tab: string) =>
  ({
    kind: 'service',
    resource: { kind: 'hosts', id, name },
    page: `/hosts/${id}?tab=${tab}`,
    subject: `${id} ${subject}`,
    raiseAfter: 0,
  }) as const

export const damageProblem = (host: Named, { name, effect, isReplaced }: DamagedFile): Problem => ({
  ...about(host, `${isReplaced ? 'replaced' : 'damaged'} ${name}`, 'hardware'),
  severity: isReplaced ? 'warning' : 'critical',
  title: isReplaced
    ? `${host.name} has replaced its damaged file ${name}`
    : `The file ${name} of ${host.name} is damaged`,
  message: `${effect} The system disk may be failing: check its health.`,
})

export function shortageProblems(
  host: Named,
  { state, run }: { state: Shortage | undefined; run?: Shortage | undefined },
): Problem[] {
  const of = (what: string, shortage: Shortage | undefined, advice: string): Problem[] => {
    if (shortage === undefined) return []
    return [
      {
        ...about(host, `space of ${what}`, 'logs'),
        severity: shortage.percent < CRITICAL_PERCENT ? 'warning' : 'critical',
        title: `The ${what} of ${host.name} is ${shortage.percent} % full`,
        message: `${describeLargest(shortage)} ${advice}`.trim(),
      },
    ]
  }
  return [
    ...of(
      'state partition',
      state,
      `When it is full, changes and logins fail. Delete support bundles, discard a staged update, or choose "${FREE_UP}" in the console menu.`,
    ),
    ...of('file system /run', run, 'When it is full, no VM can start. Reboot the host to empty it.'),
  ]
}

export function clockJumpProblems(host: Named, jumpMs: number | undefined): Problem[] {
  if (jumpMs === undefined) return []
  const days = Math.round(Math.abs(jumpMs) / DAY_MS)
  const advice = jumpMs > 0 ? 'Unless the host was off for that long, check' : 'Check'
  return [
    {
      ...about(host, 'clock jump', 'time'),
      severity: 'warning',
      title: `The clock of ${host.name} has jumped ${days === 1 ? 'a day' : `${days} days`} ${jumpMs > 0 ? 'ahead' : 'back'}`,
      message: `${advice} its date, its time servers and the battery of its mainboard. The jump has deleted no records: retention follows the new date only after 30 days.`,
    },
  ]
}
