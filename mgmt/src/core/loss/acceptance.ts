import { createHash } from 'node:crypto'
import { ApiError } from '../api/errors.ts'
import { invalidIssues } from '../api/invalid-field.ts'
import { type Loss, type LossDetails, LossKind } from './loss.schema.ts'

const TICKET = /^t[0-9a-f]{16}$/
const MAX_WORDS = 32
const MAX_LISTED = 100

/** Messages are left out, because they may contain an age or a size that changes before the request is repeated. */
const keyOf = ({ kind, resource }: Loss) => `${kind} ${resource.kind} ${resource.id}`

function ticketOf(losses: readonly Loss[]): string {
  const list = [...new Set(losses.map(keyOf))].sort().join('\n')
  return `t${createHash('sha256').update(list).digest('hex').slice(0, 16)}`
}

/** The text of a refusal. `losses` may be only a part of the `total`. */
export function describeLosses({ losses, total, ticket }: LossDetails): string {
  const [first] = losses
  const more = total - (first === undefined ? 0 : 1)
  const others = more === 0 ? [] : [`It would cause ${more} ${first ? 'more ' : ''}${more === 1 ? 'loss' : 'losses'}.`]
  const accepting = losses.length < total ? ticket : [...new Set(losses.map(({ kind }) => kind))].join(',')
  const advice = `Nothing was changed. To accept this, repeat the request with acceptLoss=${accepting}.`
  return [...(first ? [first.message] : []), ...others, advice].join(' ')
}

/** What one request, and the tasks that it starts, may lose. */
export interface Acceptance {
  /** Those that are accepted for any resource. */
  readonly kinds: readonly LossKind[]
  /** For the audit log: the kinds in `acceptLoss`, and those of the losses that a ticket or a field has accepted. */
  readonly stated: Set<LossKind>
  /** Those of `losses` that it does not cover. `named` are kinds that the request accepts by what it asks for. */
  refused(losses: readonly Loss[], named: readonly LossKind[]): Loss[]
  refusal(refused: readonly Loss[]): ApiError
}

/** Reads the value of `acceptLoss`. Throws `invalid_request`. */
export function parseAcceptance(text: string): Acceptance {
  const words = text === '' ? [] : text.split(/[,.]/, MAX_WORDS + 1)
  const tickets = words.filter(word => TICKET.test(word))
  const kinds = LossKind.array().safeParse(words.filter(word => !TICKET.test(word))).data
  if (kinds === undefined || words.length > MAX_WORDS) {
    const message = `use the ticket of a refusal, or a comma-separated list of ${LossKind.options.join(', ')}`
    throw invalidIssues([{ in: 'querystring', path: 'acceptLoss', message }])
  }
  const stated = new Set(kinds)
  const redeemed = new Set<string>()
  const byTicket = new Set<string>()

  return {
    kinds,
    stated,
    refused(losses, named) {
      const open = losses.filter(loss => !named.includes(loss.kind) && !byTicket.has(keyOf(loss)))
      if (open.every(({ kind }) => kinds.includes(kind))) return []
      // The list has the accepted kinds too, so that its ticket alone is enough to repeat the request.
      const ticket = ticketOf(open)
      if (!tickets.includes(ticket)) return open
      redeemed.add(ticket)
      for (const loss of open) {
        byTicket.add(keyOf(loss))
        stated.add(loss.kind)
      }
      return []
    },
    refusal(refused) {
      // A request that is judged in several steps needs the tickets of the earlier ones again.
      const ticket = [...redeemed, ticketOf(refused)].join('.')
      const details = { losses: refused.slice(0, MAX_LISTED), total: refused.length, ticket }
      return new ApiError('would_lose', describeLosses(details), { details })
    },
  }
}
