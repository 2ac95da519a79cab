import { spawn } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { LAYERS, prepareRoot } from '../../image/containers/root.ts'
import { newId } from '../../mgmt/src/core/lib/id.ts'
import { createDirPool } from '../../mgmt/src/storage/driver/pool.driver.dir.ts'
import { exec } from '../../mgmt/src/system/exec.ts'
import { until } from '../lib/wait.ts'
import { type Figure, figure } from './goals.ts'
import { quantile } from './load.ts'
import { sized } from './scale.ts'

const DELAY_MS = 4
const DISK_BYTES = 8 * 2 ** 30
const RUNS = sized(5, 1)
const NEVER = new AbortController().signal
const SLOW = { timeoutMs: 600_000 }

/** Arguments of `qemu-img bench`. The step of the random writes never meets a cluster twice. */
const LOADS = {
  random: { count: sized(2_000, 32), args: ['-d', '32', '-s', '4k', '-S', '428969984'] },
  sequential: { count: sized(2_000, 32), args: ['-d', '16', '-s', '128k'] },
  appends: { count: sized(256, 8), args: ['-d', '1', '-s', '4k', '--flush-interval', '1'] },
}
type Load = keyof typeof LOADS

/** XFS on a device in memory that delays each request, and takes many at once. */
async function delayingXfs(resources: AsyncDisposableStack) {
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

/** New writes to the files that a pool creates, beside files with the options of Proxmox VE. Needs root. */
export async function benchThinDisks(): Promise<Figure[]> {
  await using resources = new AsyncDisposableStack()
  const { root, writingMs } = await delayingXfs(resources)
  await prepareRoot()
  const image = LAYERS.at(-1) ?? ''
  const libraries = join(image, 'usr/lib/x86_64-linux-gnu')
  const qemuImg = (...args: string[]) =>
    exec(
      join(libraries, 'ld-linux-x86-64.so.2'),
      ['--library-path', libraries, join(image, 'usr/bin/qemu-img'), ...args],
      SLOW,
    )
  const pool = createDirPool({ root, requireMount: false })

  const created = async (options: string) => {
    const path = join(root, newId())
    await qemuImg('create', '-f', 'qcow2', '-o', options, path, String(DISK_BYTES))
    return path
  }
  const thin = async (id = newId()) => {
    await pool.createVolume(id, DISK_BYTES, NEVER, 'thin')
    return await pool.layers.ensurePermanentName({ id }, { isNew: true })
  }
  const FILES = {
    proxmox: () => created('preallocation=metadata'),
    short: () => created('preallocation=off'),
    thin: async () => (await thin()).path,
    async overlay() {
      const id = newId()
      const [base, overlay] = [await thin(id), await pool.layers.nextFile(id)]
      await pool.layers.add(base, overlay, DISK_BYTES)
      return overlay.path
    },
  }
  const run = async (kind: keyof typeof FILES, load: Load) => {
    const [path, { count, args }, before] = [await FILES[kind](), LOADS[load], writingMs()]
    const how = ['-w', '-t', 'none', '-i', kind === 'proxmox' ? 'io_uring' : 'native', '--pattern', '7']
    const { stdout } = await qemuImg('bench', '-f', 'qcow2', ...how, '-c', String(count), ...args, path)
    const seconds = Number(/in ([\d.]+) seconds/.exec(stdout)?.[1])
    const depth = (writingMs() - before) / 1000 / seconds
    await exec('rm', ['--', path])
    return { perSecond: count / seconds, depth }
  }
  const compare = async (
    what: string,
    kind: keyof typeof FILES,
    load: Load,
    atLeast: number,
    base: typeof kind = 'proxmox',
  ) => {
    const pairs: Record<'ours' | 'theirs', Awaited<ReturnType<typeof run>>>[] = []
    while (pairs.length < RUNS) pairs.push({ ours: await run(kind, load), theirs: await run(base, load) })
    const median = (of: (pair: (typeof pairs)[number]) => number) =>
      quantile(
        pairs.map(of).sort((a, b) => a - b),
        0.5,
      )
    const side = (name: 'ours' | 'theirs') =>
      `${median(pair => pair[name].perSecond).toFixed(0)}/s with ${median(pair => pair[name].depth).toFixed(1)} in the device`
    const note = `${side('ours')}, against ${side('theirs')}; median of ${RUNS} pairs`
    const ratio = median(({ ours, theirs }) => ours.perSecond / theirs.perSecond)
    return figure({ key: `thin.${kind}.${load}`, what, goal: `≥ ${atLeast} ×`, unit: '×', note }, ratio, { atLeast })
  }
  return [
    await compare("new random writes to a thin disk, over Proxmox's file options", 'thin', 'random', 1),
    await compare('new sequential writes, over the same', 'thin', 'sequential', 1),
    await compare('new random writes after a snapshot, over the same', 'overlay', 'random', 0.6),
    await compare('new sequential writes after a snapshot, over the same', 'overlay', 'sequential', 1),
    await compare('flushed appends to a thin disk, over a file that grows at its end', 'thin', 'appends', 1, 'short'),
  ]
}
