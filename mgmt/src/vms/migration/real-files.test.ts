import { randomBytes } from 'node:crypto'
import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { createDirPool } from '../../storage/driver/pool.driver.dir.ts'
import { nbdLink } from '../../storage/migration/link.driver.nbd.ts'
import type { PoolDriver } from '../../storage/storage.driver.ts'
import { info } from '../../system/disks/qemu-img.ts'
import { exec } from '../../system/exec.ts'
import { deathAt } from '../../testing/death.ts'
import { twoHosts } from '../../testing/two-hosts.ts'
import { BY } from '../../testing/vms.ts'

/** Cold migration of qcow2 files with qemu-img and qemu-nbd. Streams within a process have no relay. */

const MIB = 2 ** 20

async function setUp() {
  const realPool = () => {
    let pool: PoolDriver
    const makePool = (root: string) => {
      pool = createDirPool({ root, requireMount: false })
      return pool
    }
    return { makePool, openPool: () => pool, link: nbdLink }
  }
  const { a, b } = await twoHosts('new', deathAt(), { isItsPool: true, a: realPool(), b: realPool() })
  const id = await a.make()
  const reference = join(a.root, 'reference.raw')
  await writeFile(join(a.root, 'random'), randomBytes(MIB))
  const fileOn = async (host: typeof a) => (await host.driver.get(id))?.hardware.disks[0]?.path ?? ''
  await exec('qemu-img', ['convert', '-O', 'raw', await fileOn(a), reference])
  return {
    a,
    b,
    id,
    fileOn,
    async write(...commands: string[]) {
      const args = commands.flatMap(command => ['-c', `write ${command.replace('RANDOM', `-s ${a.root}/random`)}`])
      await exec('qemu-io', ['-f', 'qcow2', ...args, await fileOn(a)])
      await exec('qemu-io', ['-f', 'raw', ...args, reference])
    },
    snapshot: (name: string) =>
      a.ended(a.service.snapshots.take(id, { name, description: '', memory: false, quiesce: false }, BY)),
    migrate: (how = {}) => a.service.migration.migrate(id, { poolId: b.storage.pools.localId(), ...how }, BY),
    async expectOnlyOn(host: typeof a) {
      await exec('qemu-img', ['compare', '-f', 'qcow2', '-F', 'raw', await fileOn(host), reference])
      const other = host === a ? b : a
      const left = async () => {
        await other.storage.collectGarbage()
        const folders = [join(other.root, 'volumes'), join(a.root, 'uploads'), join(b.root, 'uploads')]
        return (await Promise.all(folders.map(folder => readdir(folder)))).flat()
      }
      await expect.poll(left).toEqual([])
    },
    async [Symbol.asyncDispose]() {
      for (const host of [a, b]) await host[Symbol.asyncDispose]()
    },
  }
}

test('layers keep their small writes and zeros on the way to another host', async () => {
  await using t = await setUp()
  await t.write('RANDOM 0 3M', '-P 1 900M 64k')
  await t.snapshot('one')
  await t.write('-P 2 68k 4k', '-z 1M 8k', '-P 0 2M 128k', '-P 3 500M 512')
  await t.snapshot('two')
  await t.write('-P 4 70k 512')
  const uploads = vi.spyOn(t.b.pool, 'appendUpload')
  expect((await t.a.ended(t.migrate())).error).toBeNull()
  await t.expectOnlyOn(t.b)
  expect(uploads).not.toHaveBeenCalled()
  const top = await info(await t.fileOn(t.b), 'qcow2')
  expect(top).toMatchObject({ hasSubclusters: true, base: { path: expect.stringContaining(t.b.root) } })
})

test('a volume leaves a full pool, and one that does not fit names the pool', async () => {
  await using t = await setUp()
  await t.write('RANDOM 1M 4M')
  const full = { capacityBytes: 20 * MIB, availableBytes: 2 * MIB }
  vi.spyOn(t.a.pool, 'space').mockResolvedValue(full)
  const space = vi.spyOn(t.b.pool, 'space').mockResolvedValue(full)
  const { name } = await t.b.storage.pools.get(t.b.storage.pools.localId())
  const { error } = await t.a.ended(t.migrate())
  expect(error).toMatchObject({ code: 'no_space', message: expect.stringContaining(`the pool "${name}" has only`) })
  await t.expectOnlyOn(t.a)
  space.mockRestore()
  expect((await t.a.ended(t.migrate())).error).toBeNull()
  await t.expectOnlyOn(t.b)
})

test.each([
  ['it is cancelled', 'cancelled'],
  ['the target pool reaches its reserve', 'no_space'],
])('a copy under a bandwidth limit leaves the source whole when %s', async (_, code) => {
  await using t = await setUp()
  await t.write('RANDOM 0 40M')
  const task = await t.migrate({ bandwidthMiBPerSecond: 0.1 })
  await expect.poll(() => t.b.pool.listVolumeIds(), { timeout: 30_000 }).toHaveLength(1)
  if (code === 'cancelled') await t.a.core.tasks.cancel(task.id)
  else vi.spyOn(t.b.pool, 'space').mockResolvedValue({ capacityBytes: 20 * MIB, availableBytes: 0 })
  const { status, error } = await t.a.core.tasks.wait(task.id)
  expect(status === 'failed' ? error?.code : status).toBe(code)
  await t.expectOnlyOn(t.a)
})
