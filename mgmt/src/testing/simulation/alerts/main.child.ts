/** Alerts, notifications and the timeline in simulated time: `node main.child.ts FIRST-SEED COUNT`. TRACE=1 prints a run. */
import '../clock.ts'

// The clock only replaces `Date.now`.
globalThis.Date = new Proxy(Date, {
  construct: (original, given: [] | [number]) => new original(given[0] ?? Date.now()),
})

const { randomRun } = await import('./random-run.ts')
const [first = 1, count = 1] = process.argv.slice(2).map(Number)
const trace = process.env.TRACE === undefined ? () => {} : (text: string) => void process.stdout.write(`${text}\n`)
// Stacks of errors that the hosts handle cost much of the time.
if (count > 1) Error.stackTraceLimit = 0
let failed = 0
for (let seed = first; seed < first + count; seed++)
  await randomRun(seed, trace).catch(error => {
    failed += 1
    process.stderr.write(`seed ${seed}: ${error instanceof Error ? error.stack : error}\n`)
  })
process.stdout.write(`${count} runs, ${failed} failed\n`)
process.exit(failed === 0 ? 0 : 1)
