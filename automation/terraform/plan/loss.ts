import { lossesOf } from '../../client/losses.ts'
import type { Resource, Values } from '../../resources/model.ts'
import type { Path, Problem } from './validate.ts'

/** How a configuration accepts that data is deleted. */
export const ACCEPT_DATA = 'accept_loss = ["data"]'

/** The kinds of loss that a configuration or a state accepts. One that is not known yet accepts nothing. */
export const acceptedBy = ({ acceptLoss }: Values): string[] =>
  [acceptLoss].flat().filter(kind => typeof kind === 'string')

export const acceptsDataLoss = (values: Values): boolean => acceptedBy(values).includes('data')

/** The host's refusal of a loss, with the argument that accepts it. Destroying only knows the arguments of the state. */
export function refusalOf(error: unknown, isDeletion = false): Problem | undefined {
  const refused = lossesOf(error)
  if (refused === undefined) return undefined
  const argument = `accept_loss = ${JSON.stringify(refused.kinds).replaceAll(',', ', ')}`
  const advice = isDeletion ? `apply ${argument} to the resource first` : `set ${argument}`
  return {
    summary: 'This would lose data or protection',
    detail: [...refused.lines, `To accept this, ${advice}.`].join('\n'),
  }
}

/** The host cannot judge a replacement: it only sees a deletion, which names what it deletes. */
export function replacementLoss({ holds, name }: Resource, config: Values, replace: Path[]): Problem[] {
  if (holds === undefined || replace.length === 0 || acceptsDataLoss(config)) return []
  const summary = `Changing ${replace.map(([argument]) => argument).join(' and ')} replaces this ${name}`
  return [{ summary, detail: `That would delete ${holds}. To accept the loss, set ${ACCEPT_DATA}.` }]
}
