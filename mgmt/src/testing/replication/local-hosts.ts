import { readFileSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { dirname, join } from 'node:path'
import { build } from 'esbuild'
import { inRepo } from '../../../../tests/lib/paths.ts'
import { joinStreams } from '../../core/lib/join-streams.ts'
import { createWorkerEngine } from '../../disaster-recovery/replication/engine/engine.driver.worker.ts'
import { withDiskSocket } from '../../system/disks/disk-writer.ts'
import { exec, start } from '../../system/exec.ts'
import { listenOn } from '../../system/libvirt/unix-sockets.ts'
import { DISK_BYTES } from './guest.ts'

/** One volume as in a pool of files, and one as in a pool of devices. */
const FORMATS = ['qcow2', 'raw'] as const
export const REPLICA_DISKS = FORMATS.map((format, at) => ({
  name: `vd${'ab'[at]}`,
  volumeId: format,
  sizeBytes: DISK_BYTES,
}))

export const KEY_VOLUME = 'key'

/** The real driver, worker and qemu-nbd of a source and a target, with child processes in place of units. */
export async function localHosts(directory: string, { idleMs = 600_000, onVolumeRequest = () => {} } = {}) {
  const path = (name: string) => join(directory, name)
  const entryPoints = [inRepo('mgmt/src/disaster-recovery/replication/engine/worker.main.ts')]
  await build({ entryPoints, outfile: path('worker.cjs'), bundle: true, platform: 'node' })
  for (const format of FORMATS) await exec('qemu-img', ['create', '-f', format, path(format), String(DISK_BYTES)])
  await writeFile(path(KEY_VOLUME), Buffer.alloc(4096))

  const serverPids = new Set<number>()
  const serve = (volumeId: string, signal: AbortSignal, use: (socket: string) => Promise<void>) =>
    withDiskSocket(
      { path: path(volumeId), format: volumeId === 'qcow2' ? 'qcow2' : 'raw' },
      { signal },
      async socket => {
        const pid = Number(readFileSync(join(dirname(socket), 'pid'), 'utf8'))
        const tap = await listenOn(`${socket}.tap`, client => {
          joinStreams(client, connect(socket))
          if (pid > 0) serverPids.add(pid)
          client.on('data', onVolumeRequest).once('close', () => serverPids.delete(pid))
        })
        await use(`${socket}.tap`).finally(tap.close)
      },
    )

  const host = (name: string) => {
    let worker: ReturnType<typeof start> | undefined
    const launch = async (logs: string) => {
      const options = { signal: new AbortController().signal, env: { NODE_COMPILE_CACHE: path('compiled') } }
      worker = start(process.execPath, [path('worker.cjs'), 'replication-worker', logs], options)
      worker.stderr.on('data', text => process.stderr.write(text))
      return worker
    }
    const directories = { logDirectory: path(`${name}-logs`), socketDirectory: path(name) }
    return {
      ...createWorkerEngine({ ...directories, layers: { serve }, poolsOf: async () => [], launch, idleMs }),
      workerPid: () => worker?.pid,
      hasWorker: () => worker?.exitCode === null && worker.signalCode === null,
      async killWorker() {
        await new Promise(resolve => worker?.once('close', resolve).kill('SIGKILL'))
      },
    }
  }
  return {
    source: host('source'),
    target: host('target'),
    killVolumeServers() {
      for (const pid of serverPids) {
        try {
          process.kill(pid, 'SIGKILL')
        } catch {
          // It has just ended.
        }
      }
    },
    /** Has `restore` change copies of volumes with this content, and returns theirs. */
    async onCopies(content: Buffer[], restore: (copies: Record<string, string>) => Promise<void>): Promise<Buffer[]> {
      const copies = Object.fromEntries(FORMATS.map(format => [format, `copy-of-${format}`]))
      const paths = Object.values(copies).map(path)
      for (const [at, each] of paths.entries()) await writeFile(each, content[at] ?? '')
      await restore(copies)
      return await Promise.all(paths.map(each => readFile(each)))
    },
    /** Without the engine. */
    async readVolumes(): Promise<Buffer[]> {
      await exec('qemu-img', ['convert', '-f', 'qcow2', path('qcow2'), path('converted')])
      return [await readFile(path('converted')), await readFile(path('raw'))]
    },
  }
}
