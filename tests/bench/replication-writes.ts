import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BlockMap } from '../../mgmt/src/core/lib/block-map.ts'
import { withDiskSocket } from '../../mgmt/src/system/disks/disk-writer.ts'
import { writeAt } from '../../mgmt/src/system/files/files.ts'
import { SANDBOX_SWITCH } from '../../mgmt/src/system/systemd/sandbox.ts'
import { DISK_BYTES } from '../../mgmt/src/testing/replication/guest.ts'
import { testLink } from '../../mgmt/src/testing/replication/link.ts'
import { localHosts, REPLICA_DISKS } from '../../mgmt/src/testing/replication/local-hosts.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'

/** One batch of logs. */
const CYCLES = sized(20, 2)
const CHANGED_BYTES = 256 * 1024
const { signal } = new AbortController()

/** All that a process has written: to files, and through sockets to the volumes. */
const writtenBy = (pid: number | undefined) =>
  Number(/^wchar: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1])

/** The worst case for undo logs: each cycle replaces random data with other random data. */
async function bytesToApply(maxPointBytes: number | undefined): Promise<number> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'lqx-writes-'))
  const { source, target } = await localHosts(directory.path)
  await using _workers = {
    [Symbol.asyncDispose]: async () => void (await Promise.all([source.close(), target.close()])),
  }
  const path = join(directory.path, 'guest')
  const disks = REPLICA_DISKS.slice(0, 1)
  const cycle = (number: number, changes: string | undefined) =>
    withDiskSocket({ path, format: 'raw' }, { signal }, async socket => {
      const sources = disks.map(disk => ({ ...disk, socket, exportName: '', changes }))
      const commit = { checkpoint: String(number), capturedAt: new Date().toISOString(), disks }
      const link = testLink()
      const base = number === 0 ? null : String(number - 1)
      await Promise.all([
        source.send(link.source, { ...commit, base, sources }, { signal, verify: async () => {} }),
        target.receive(link.target, { ...commit, replicaId: 'replica', maxPointBytes }, signal),
      ])
    })
  await writeFile(path, randomBytes(DISK_BYTES))
  await cycle(0, undefined)
  await target.apply('replica', signal)
  for (let number = 1; number <= CYCLES; number++) {
    const range = { offset: number * CHANGED_BYTES, length: CHANGED_BYTES }
    await writeAt(path, range.offset, randomBytes(range.length))
    await cycle(number, new BlockMap(DISK_BYTES).add([range]).encode())
  }
  const before = writtenBy(target.workerPid())
  await target.apply('replica', signal)
  return (writtenBy(target.workerPid()) - before) / CYCLES
}

export async function writesFigure(): Promise<Figure> {
  process.env[SANDBOX_SWITCH] = 'off'
  const [without, withPoints] = [await bytesToApply(undefined), await bytesToApply(2 ** 30)]
  const kib = (bytes: number) => `${(bytes / 1024).toFixed(0)} KiB`
  const fields = {
    key: 'replication.writes',
    what: 'bytes written to apply a cycle with recovery points, relative to without',
    goal: '≤ 2.2 ×',
    unit: '×',
    note: `${kib(withPoints)} instead of ${kib(without)}, for ${kib(CHANGED_BYTES)} of random data over random data; mean of ${CYCLES}, as the worker's system calls count them`,
  }
  return figure(fields, withPoints / without, { atMost: 2.2 })
}
