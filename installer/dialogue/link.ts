import type { z } from 'zod'
import type { Interface } from '../../mgmt/src/system/machine/sys.ts'
import { BOND_MODES } from '../bond.labels.ts'
import type { NetworkAnswer } from '../network.schema.ts'
import { describeLink } from '../plan.text.ts'
import { ask, choose, numbered, type Terminal } from './terminal.ts'

export type Card = Pick<Interface, 'name' | 'mac' | 'up'>
/** The network interfaces that connect the host; if both fields are absent, the first one with a link. */
export type Link = Pick<z.input<typeof NetworkAnswer>, 'card' | 'bond'>

const MODES = BOND_MODES.map(({ value, label, needs }) => ({ words: `${label}. ${needs}`, value }))

const describeCard = ({ name, mac, up }: Card): string => `${name}, ${mac}${up ? '' : ', no link'}`
const numbersIn = (typed: string): number[] => typed.split(/[\s,]+/).map(Number)

async function bond(terminal: Terminal, cards: readonly Card[]): Promise<Link> {
  numbered(terminal, 'Network interfaces', cards.map(describeCard))
  const check = (typed: string) => {
    const numbers = numbersIn(typed)
    const areKnown = numbers.every(number => cards[number - 1] !== undefined)
    return areKnown && numbers.length > 1 && new Set(numbers).size === numbers.length
      ? undefined
      : 'Type the numbers of two or more interfaces, such as 1, 2.'
  }
  const typed = await ask(terminal, 'Numbers of the interfaces to bond, separated by commas', { check })
  const names = numbersIn(typed).flatMap(number => cards[number - 1]?.name ?? [])
  return { bond: { mode: await choose(terminal, 'Bond mode', MODES), cards: names } }
}

/**
 * Asks for the network interfaces that connect the host, unless there is only one. `current` is the current connection.
 */
export async function link(terminal: Terminal, cards: readonly Card[], current: Link = {}): Promise<Link> {
  const isChosen = current.card !== undefined || current.bond !== undefined
  if (cards.length < 2 && !isChosen) return {}
  const chosen = await choose<Link | 'bond'>(terminal, 'Network interface', [
    ...(isChosen ? [{ words: `Current: ${describeLink(current)}`, value: current }] : []),
    { words: 'First interface with a link', value: {} },
    ...cards.map(card => ({ words: describeCard(card), value: { card: card.name } })),
    ...(cards.length < 2 ? [] : [{ words: 'Bond of several interfaces', value: 'bond' as const }]),
  ])
  return chosen === 'bond' ? await bond(terminal, cards) : chosen
}
