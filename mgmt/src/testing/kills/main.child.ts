/**
 * Kills services at random moments of operations on VMs. Arguments: a seed, and the number of kills. Two hosts are killed
 * at the same time, each with a seed of its own; a failure prints it, and `main.child.ts SEED KILLS 1` repeats it alone.
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { SANDBOX_SWITCH } from '../../system/systemd/sandbox.ts'
import { killRepeatedly } from './run.ts'

const [seed = 1, kills = 200, hosts = 2] = process.argv.slice(2).map(Number)
const root = fileURLToPath(new URL('../../../../', import.meta.url))
const directory = await mkdtemp(join(tmpdir(), 'lqx-kills-'))
const program = join(directory, 'host.cjs')
const env = {
  NODE_PATH: join(root, 'node_modules'),
  NODE_COMPILE_CACHE: join(directory, 'compiled'),
  [SANDBOX_SWITCH]: 'off',
  LOG_LEVEL: process.env.LOG_LEVEL ?? 'warn',
}

/** One script starts in a third of the time. */
const pack = async () =>
  await build({
    entryPoints: [fileURLToPath(new URL('host.child.ts', import.meta.url))],
    outfile: program,
    bundle: true,
    platform: 'node',
    format: 'cjs',
    external: ['better-sqlite3'],
    // An export starts its VMDK writer from the sources, and nothing else in the service asks for its directory.
    define: { 'import.meta.dirname': JSON.stringify(join(root, 'mgmt/src/system/disks/vmdk')) },
    logLevel: 'error',
    logOverride: { 'empty-import-meta': 'silent' },
  })

const run = async (seed: number) => {
  const home = join(directory, String(seed))
  const { counts, refusedCommits } = await killRepeatedly(seed, Math.ceil(kills / hosts), { program, env, home }).catch(
    error => {
      throw new Error(`SEED=${seed}, ${error.message}`)
    },
  )
  const text = [...counts].map(([kind, count]) => `${count} × ${kind}`).join(', ')
  process.stdout.write(`SEED=${seed}: killed ${text}; ${refusedCommits} commits refused\n`)
}

try {
  await pack()
  const ended = await Promise.allSettled(Array.from({ length: hosts }, (_, index) => run(seed + index)))
  for (const each of ended) if (each.status === 'rejected') process.stdout.write(`${each.reason.message}\n`)
  const failed = ended.filter(({ status }) => status === 'rejected').length
  process.stdout.write(`${hosts} hosts, ${failed} failed\n`)
} finally {
  await rm(directory, { recursive: true, force: true })
}
