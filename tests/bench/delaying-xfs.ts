import { spawn } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { exec } from '../../mgmt/src/system/exec.ts'
import { until } from '../lib/wait.ts'

const DELAY_MS = 4
const SLOW = { timeoutMs: 600_000 }

/** XFS on a device in memory that delays each request, and takes many at once. */
export async function delayingXfs(resources: AsyncDisposableStack) {
  const { path } = resources.use(mkdtempDisposableSync(join(tmpdir(), 'lqx-thin-')))
  const [fuse, root, connections] = ['fuse', 'pool', 'connections'].map(name => join(path, name)) as [
    string,
    string,
    string,
  ]
  for (const directory of [fuse, root, connections]) mkdirSync(directory)
  const delays = [`rdelay=${DELAY_MS}ms`, `wdelay=${DELAY_MS}ms`]
  const server = ['nbdkit', '-s', '-t', '64', '--exit-with-parent', '--filter=delay', 'memory', '200G', ...delays]
  const file = join(fuse, 'disk')
  spawn('nbdfuse', [file, '--command', ...server], { stdio: 'ignore' })
  await until('the device exists', () => existsSync(file))
  resources.defer(async () => void (await exec('umount', ['--lazy', fuse])))
  // FUSE passes on only 12 requests at once.
  await exec('mount', ['-t', 'fusectl', 'none', connections])
  for (const limit of ['max_background', 'congestion_threshold'])
    writeFileSync(join(connections, String(statSync(file).dev), limit), '256')
  await exec('umount', [connections])
  const device = (await exec('losetup', ['--find', '--show', '--direct-io=on', file])).stdout.trim()
  resources.defer(async () => void (await exec('losetup', ['--detach', device])))
  await exec('mkfs.xfs', ['-q', '-K', device], SLOW)
  await exec('mount', ['-o', 'discard', device, root])
  resources.defer(async () => void (await exec('umount', [root], SLOW)))
  /** The sum of the times that writes have spent in the device. */
  const writingMs = () =>
    Number(
      readFileSync(`/sys/block/${basename(device)}/stat`, 'utf8')
        .trim()
        .split(/\s+/)[7],
    )
  return { root, writingMs }
}
