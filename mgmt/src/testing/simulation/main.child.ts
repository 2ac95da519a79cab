/**
 * Random runs of simulated clusters: `node main.child.ts FIRST-SEED COUNT [emergencies]`. With TRACE=1 it prints all
 * events.
 */
import './clock.ts'
import './disk.ts'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { replaceModules } from './replace.ts'

replaceModules({
  '/core/store/database.ts': 'database.ts',
  '/system/etcd/client.ts': 'etcd.client.ts',
  '/system/openssl.ts': 'openssl.ts',
})

const { randomRun } = await (process.argv[4] === 'emergencies'
  ? import('./emergencies/random-run.ts')
  : import('./random-run.ts'))
const [first = 1, count = 1] = process.argv.slice(2).map(Number)
const directory = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'lqx-clusters-'))
const trace = process.env.TRACE === undefined ? () => {} : (text: string) => void process.stdout.write(`${text}\n`)
// Stacks of errors that the service handles cost a tenth of the time.
if (count > 1) Error.stackTraceLimit = 0
let failed = 0
for (let seed = first; seed < first + count; seed++) {
  await randomRun(seed, join(directory, String(seed)), trace).catch(error => {
    failed += 1
    process.stderr.write(`seed ${seed}: ${error instanceof Error ? error.stack : error}\n`)
  })
}
rmSync(directory, { recursive: true, force: true })
process.stdout.write(`${count} random runs from seed ${first} on, ${failed} failed\n`)
process.exit(failed === 0 ? 0 : 1)
