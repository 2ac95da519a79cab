import type { z } from 'zod'
import { NetworkAnswer } from '../network.schema.ts'
import { type Card, type Link, link } from './link.ts'
import { problemOf } from './problem.ts'
import { ask, choose, type Terminal } from './terminal.ts'

/**
 * Asks for the network settings of the host: at the installation, and later on its console, where `current` is known.
 */
export async function network(
  terminal: Terminal,
  cards: readonly Card[],
  current?: Link,
): Promise<z.input<typeof NetworkAnswer>> {
  const dhcp = await choose(terminal, 'Management network', [
    { words: 'DHCP', value: true },
    { words: 'Static address', value: false },
  ])
  const vlan = async () => {
    const check = (answer: string) =>
      answer === '' || /^\d{1,4}$/.test(answer) ? undefined : 'Type a number from 1 to 4094, or leave it empty.'
    const typed = await ask(terminal, 'VLAN, empty for untagged', { check })
    return typed === '' ? {} : { vlan: Number(typed) }
  }
  for (;;) {
    const over = await link(terminal, cards, current)
    const answer = dhcp
      ? { method: 'dhcp' as const, ...over, ...(await vlan()) }
      : {
          method: 'static' as const,
          ...over,
          addresses: [await ask(terminal, 'Address with its prefix length, such as 192.0.2.10/24')],
          ...optional('gateway', await ask(terminal, 'Gateway')),
          dns: (await ask(terminal, 'DNS servers, separated by commas')).split(/[\s,]+/).filter(text => text !== ''),
          ...(await vlan()),
        }
    const problem = problemOf(NetworkAnswer, answer)
    if (problem === undefined) return answer
    terminal.write(`  These settings are not valid: ${problem}.\n`)
  }
}

const optional = (key: 'gateway', value: string) => (value === '' ? {} : { [key]: value })
