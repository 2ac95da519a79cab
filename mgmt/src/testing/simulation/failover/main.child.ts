/**
 * High availability in simulated time: `node main.child.ts FIRST-SEED COUNT` for random runs, or `node main.child.ts
 * scenarios`. With TRACE=1 it prints all events. After SIGTERM it reports the runs that it has finished.
 */
import '../clock.ts'
import { replaceModules } from '../replace.ts'

replaceModules({ '/core/lib/parse-stored.ts': 'failover/parse-stored.ts' })

const [{ randomRun }, { scenarios }] = await Promise.all([import('./random-run.ts'), import('./scenarios.ts')])
const [first = 1, count = 1] = process.argv.slice(2).map(Number)
const trace = process.env.TRACE === undefined ? () => {} : (text: string) => void process.stdout.write(`${text}\n`)
const seeds = Array.from({ length: count }, (_, index) => first + index)
const runs =
  process.argv[2] === 'scenarios'
    ? scenarios
    : seeds.map(seed => ({ name: `seed ${seed}`, run: () => randomRun(seed, trace) }))
// Stacks of errors that the programs handle cost much of the time.
if (count > 1) Error.stackTraceLimit = 0
let [finished, failed] = [0, 0]
process.on('SIGTERM', () => runs.splice(0))
for (const { name, run } of runs) {
  trace(name)
  await run(trace).catch(error => {
    failed += 1
    process.stderr.write(`${name}: ${error instanceof Error ? error.stack : error}\n`)
  })
  finished += 1
}
process.stdout.write(`${finished} runs, ${failed} failed\n`)
process.exit(failed === 0 ? 0 : 1)
