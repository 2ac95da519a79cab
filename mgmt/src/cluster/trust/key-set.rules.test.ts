import { expect, it } from 'vitest'
import { afterStep, type KeySet } from './key-set.rules.ts'
import { KeyStep } from './keys.schema.ts'

const pair = (name: string) => ({ certificate: name, key: name })
const old = pair('old')
const FIRST: KeySet = {
  format: 1,
  active: old,
  own: old,
  trusted: [old],
  retired: [],
  incomplete: false,
  rotatedAt: null,
}
const TURNS = KeyStep.shape.step.options.flatMap(step => [0, 1, 2].map(host => ({ step, host })))

const take = (hosts: KeySet[], name: string, { step, host }: (typeof TURNS)[number]) =>
  hosts.map((keys, index) => (index === host ? afterStep(keys, { step, authority: pair(name) }, pair(name), '') : keys))

/** Every state that two rotations can reach, in any order of their steps, and wherever they stop. */
function reachable(): KeySet[][] {
  const states = new Map([['', { hosts: [FIRST, FIRST, FIRST], a: 0, b: 0 }]])
  for (const state of states.values())
    for (const name of ['a', 'b'] as const) {
      const turn = TURNS[state[name]]
      if (turn === undefined) continue
      try {
        const next = { ...state, hosts: take(state.hosts, name, turn), [name]: state[name] + 1 }
        states.set(JSON.stringify(next), next)
      } catch (error) {
        expect(error).toMatchObject({ code: 'illegal_state' })
      }
    }
  return Array.from(states.values(), ({ hosts }) => hosts)
}

it('all hosts trust each other at every moment of two concurrent rotations', () => {
  const states = reachable()
  const isWhole = (hosts: KeySet[]) =>
    hosts.every(({ trusted }) => hosts.every(({ own }) => trusted.some(({ key }) => key === own.key)))
  expect(states.length).toBeGreaterThan(TURNS.length ** 2)
  expect(states.filter(hosts => !isWhole(hosts))).toEqual([])
})

it('a rotation after any interruption leaves only its own CA trusted', () => {
  for (const hosts of reachable())
    for (const keys of TURNS.reduce((now, turn) => take(now, 'last', turn), hosts))
      expect(keys).toMatchObject({
        trusted: [pair('last')],
        incomplete: false,
        retired: expect.arrayContaining(['old']),
      })
})
