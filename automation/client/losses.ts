import type { LossDetails } from '../../mgmt/api-types.ts'
import { hasCode } from './errors.ts'

/** Why a host has refused a request with `would_lose`. */
export interface Losses {
  /** A sentence for each loss. */
  lines: string[]
  /** The kinds of the losses that the host has listed. */
  kinds: string[]
  isComplete: boolean
  ticket: string
}

export function lossesOf(error: unknown): Losses | undefined {
  if (!hasCode(error, 'would_lose')) return undefined
  const { losses = [], total = 0, ticket = '' } = error.details as Partial<LossDetails>
  const unlisted = total - losses.length
  return {
    lines: [
      ...losses.map(({ message }) => message),
      ...(unlisted > 0 ? [`Losses that are not listed: ${unlisted}.`] : []),
    ],
    kinds: [...new Set(losses.map(({ kind }) => kind))],
    isComplete: unlisted <= 0,
    ticket,
  }
}
