/**
 * Gives each parser changed samples in turn, for a time or a number of inputs. Each input follows from its seed.
 *
 * usage: main.ts [--minutes N] [--inputs N] [--seed FIRST] [--parser NAME]…
 */
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { cpuSeconds, howToReproduce, startFuzzer } from './run.ts'

const TURN_MS = 2000
/** After this many findings, a parser is left out, so that the others get the time. */
const MAX_FINDINGS = 10

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '1' },
    inputs: { type: 'string', default: 'Infinity' },
    seed: { type: 'string', default: String(randomInt(2 ** 31)) },
    parser: { type: 'string', multiple: true },
  },
})

await using fuzzer = await startFuzzer()
const deadline = performance.now() + Number(values.minutes) * 60_000
const totals = (values.parser ?? fuzzer.parsers).map(parser => ({ parser, inputs: 0, accepted: 0, findings: 0 }))
const unfinished = () => totals.filter(each => each.inputs < Number(values.inputs) && each.findings < MAX_FINDINGS)
console.log(`The first seed is ${values.seed}.`)

while (performance.now() < deadline && unfinished().length > 0) {
  for (const total of unfinished()) {
    const { accepted, refused, finding } = await fuzzer.run({
      parser: total.parser,
      firstSeed: Number(values.seed) + total.inputs,
      inputs: Number(values.inputs) - total.inputs,
      milliseconds: TURN_MS,
    })
    total.inputs += accepted + refused + Number(finding !== undefined)
    total.accepted += accepted
    if (finding === undefined) continue
    total.findings++
    process.exitCode = 1
    console.log(`${howToReproduce(total.parser, finding.seed)}\n${finding.problem}\n`)
  }
}

console.table(totals)
const inputs = totals.reduce((sum, each) => sum + each.inputs, 0)
const peakMiB = Math.round(process.resourceUsage().maxRSS / 1024)
console.log(
  `${inputs} inputs in ${Math.round(process.uptime())} s, with ${Math.round(cpuSeconds())} s of CPU time and at most ${peakMiB} MiB`,
)
