import { hash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdtemp, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { build } from 'esbuild'
import { inRepo } from '../../../../tests/lib/paths.ts'
import { until } from '../../../../tests/lib/wait.ts'
import { createResticEngine } from '../../backups/engine/engine.driver.restic.ts'
import type { Repository } from '../../backups/engine/engine.driver.ts'
import { exportFiles } from '../../backups/engine/worker/protocol.ts'
import { forRestic } from '../../backups/engine/worker/run-restic.ts'
import { exec, start } from '../../system/exec.ts'
import { resticCommand } from '../../system/restic.ts'
import type { WorkerLauncher } from '../../system/systemd/backup-unit.ts'
import { unpacked } from '../debian-tools.ts'

/** The real engine with Debian 13's restic, and child processes in place of units. Workers run `preamble` first. */
export async function localEngine(preamble = '') {
  const resticProgram = await unpacked('restic.sh')
  const directory = await mkdtemp(join(tmpdir(), 'lqx-backups-'))
  const outfile = join(directory, 'worker.cjs')
  const entryPoints = [inRepo('mgmt/src/backups/engine/worker/worker.main.ts')]
  await build({
    entryPoints,
    outfile,
    bundle: true,
    platform: 'node',
    external: ['better-sqlite3'],
    banner: { js: preamble },
  })
  await symlink(inRepo('node_modules'), join(directory, 'node_modules'))

  const spawn = (env: Record<string, string>, ...args: string[]) => {
    const stop = new AbortController()
    const child = start(process.execPath, [outfile, 'backup-worker', ...args], { signal: stop.signal, env })
    const closed = once(child, 'close')
    const kill = async () => {
      stop.abort()
      await closed
    }
    workers.push({ child, kill })
    return { child, kill }
  }
  const workers: ReturnType<WorkerLauncher['start']>[] = []
  const exported = new Map<string, (typeof workers)[number]>()
  const launcher: WorkerLauncher = {
    start: ({ env }) => spawn(env),
    async startExport(id, files, { env }) {
      const worker = spawn(env, files)
      worker.child.stderr.resume()
      exported.set(id, worker)
      await until('the export reports', () => existsSync(exportFiles(files).outcome), { everyMs: 10 })
    },
    exportRuns: async id => exported.get(id)?.child.exitCode === null,
    stopExport: async id => await exported.get(id)?.kill(),
  }
  /** Each host has a cache of its own. */
  const host = (name: string, threads?: number) => {
    const [cacheDirectory, exportDirectory] = [join(directory, name, 'cache'), join(directory, name, 'exports')]
    return createResticEngine({ launcher, resticProgram, cacheDirectory, exportDirectory, threads })
  }
  /** As a user would, without this product. */
  const restic = async (repository: Repository, ...command: string[]) => {
    const s3 = repository.location.type === 's3' ? repository.location : undefined
    const { args, env } = resticCommand({ repository: forRestic(repository), s3, temporaryDirectory: directory })
    return await exec(resticProgram, [...args, ...command], { env, timeoutMs: 100_000, maxOutput: 2 ** 28 })
  }
  return {
    directory,
    engine: host('alpha'),
    host,
    restic,
    dumpedDigest: async (repository: Repository, backupId: string) =>
      hash('sha256', (await restic(repository, 'dump', '--no-lock', backupId, '/vda.raw')).stdoutBytes),
    lastWorker: () => workers.at(-1)?.child,
    async close() {
      await Promise.all(workers.map(({ kill }) => kill()))
      await rm(directory, { recursive: true })
    },
  }
}

export type LocalEngine = Awaited<ReturnType<typeof localEngine>>
