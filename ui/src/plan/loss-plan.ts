import type { LossKind } from '../../../mgmt/api-types.ts'
import type { LossQuestion } from '../api/losses.ts'
import type { Plan } from './plan.ts'

/** The worst comes first. */
const TITLES: Record<LossKind, string> = {
  data: 'Data is deleted permanently',
  uptime: 'Running VMs are stopped',
  encryption: 'Data is stored without encryption',
  filter: 'Traffic is no longer filtered',
  backup: 'Backups end',
  replica: 'Replication ends',
  failover: 'High availability ends',
}
const KINDS = Object.keys(TITLES)

type Question = Pick<LossQuestion, 'losses' | 'total' | 'isNameTyped'>

/** A step for each kind of loss, with the service's messages. */
export function lossPlan(questions: readonly Question[]): Plan {
  const losses = questions.flatMap(question => question.losses)
  const unlisted = questions.reduce((sum, { total }) => sum + total, 0) - losses.length
  const steps = [...Map.groupBy(losses, ({ kind }) => kind)]
    .sort(([a], [b]) => KINDS.indexOf(a) - KINDS.indexOf(b))
    .map(([kind, own]) => ({
      kind: 'lose' as const,
      title: TITLES[kind],
      items: [...new Set(own.map(({ message }) => message))].map(message => ({ id: message, name: message })),
    }))
  const warnings = unlisted > 0 ? [`${unlisted} more ${unlisted === 1 ? 'loss is' : 'losses are'} not listed.`] : []
  return { steps, findings: [], warnings }
}

/** What the user has to type: only for data, and only if the request was not confirmed that way already. */
export function phraseFor(questions: readonly Question[]): string | undefined {
  const unconfirmed = questions.filter(({ isNameTyped }) => !isNameTyped).flatMap(({ losses }) => losses)
  const names = new Set(unconfirmed.filter(({ kind }) => kind === 'data').map(({ resource }) => resource.name))
  if (names.size === 0) return undefined
  return (names.size === 1 && [...names][0]) || 'delete data'
}
