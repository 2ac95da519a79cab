import { join } from 'node:path'
import { LAYERS, prepareRoot } from '../../image/containers/root.ts'
import { newId } from '../../mgmt/src/core/lib/id.ts'
import { createDirPool } from '../../mgmt/src/storage/driver/pool.driver.dir.ts'
import { exec } from '../../mgmt/src/system/exec.ts'
import { delayingXfs } from './delaying-xfs.ts'
import type { Figure } from './goals.ts'
import { DISK_BYTES, inPairs, type Load, PROXMOX_OPTIONS, ratioFigure, runLoad } from './new-writes.ts'

const NEVER = new AbortController().signal
const SLOW = { timeoutMs: 600_000 }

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
    ).then(({ stdout }) => stdout)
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
    proxmox: () => created(PROXMOX_OPTIONS),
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
    const path = await FILES[kind]()
    const result = await runLoad({ qemuImg, writingMs }, path, load, kind === 'proxmox' ? 'io_uring' : 'native')
    await exec('rm', ['--', path])
    return result
  }
  const compare = async (
    what: string,
    kind: keyof typeof FILES,
    load: Load,
    atLeast: number,
    base: typeof kind = 'proxmox',
  ) => {
    const pairs = await inPairs(
      () => run(kind, load),
      () => run(base, load),
    )
    return ratioFigure(`thin.${kind}.${load}`, what, pairs, atLeast)
  }
  return [
    await compare("new random writes to a thin disk, over Proxmox's file options", 'thin', 'random', 1),
    await compare('new sequential writes, over the same', 'thin', 'sequential', 1),
    await compare('new random writes after a snapshot, over the same', 'overlay', 'random', 0.6),
    await compare('new sequential writes after a snapshot, over the same', 'overlay', 'sequential', 1),
    await compare('flushed appends to a thin disk, over a file that grows at its end', 'thin', 'appends', 1, 'short'),
  ]
}
