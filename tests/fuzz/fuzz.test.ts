import { randomInt } from 'node:crypto'
import { expect, it } from 'vitest'
import { howToReproduce, startFuzzer } from './run.ts'

const INPUTS = process.env.FULL === '1' ? 20_000 : 500
const ENDLESS = Number.POSITIVE_INFINITY

it('no parser crashes, hangs or exhausts the memory', { timeout: 3_600_000 }, async () => {
  await using fuzzer = await startFuzzer()
  // Only the long variant tries new inputs, so that the short one never fails by chance.
  const firstSeed = process.env.FULL === '1' ? randomInt(2 ** 31) : 1
  for (const parser of fuzzer.parsers) {
    const { accepted, refused, finding } = await fuzzer.run({
      parser,
      firstSeed,
      inputs: INPUTS,
      milliseconds: ENDLESS,
    })
    expect(finding?.problem, howToReproduce(parser, finding?.seed ?? 0)).toBeUndefined()
    expect(accepted, `${parser} accepts some inputs`).toBeGreaterThan(0)
    expect(refused, `${parser} refuses some inputs`).toBeGreaterThan(0)
  }
})

it.for([
  ['crash', /TypeError/],
  ['hang', /of CPU time/],
  ['memory', /memory/],
] as const)('the fuzzer notices a %s fault, and names its seed', async ([parser, problem]) => {
  await using fuzzer = await startFuzzer(new URL('./faulty.child.ts', import.meta.url))
  const { finding } = await fuzzer.run({ parser, firstSeed: 40, inputs: 10, milliseconds: ENDLESS })
  expect(finding).toEqual({ seed: 42, problem: expect.stringMatching(problem) })
})
