import { join } from 'node:path'
import { describe, expect, it, vi } from 'vitest'
import { BlockMap, type ByteRange } from '../../core/lib/block-map.ts'
import { createSimPool } from '../../storage/driver/pool.driver.sim.ts'
import { storageRecords } from '../../storage/storage.store.ts'
import { testCore } from '../../testing/core.ts'
import { testVmBackups } from '../../testing/vm-backups.ts'
import { BY } from '../../testing/vms.ts'
import { beforeCopyingTop } from '../snapshots/layer-changes.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

const BLOCK = 256 * 1024
const block = (at: number): ByteRange[] => [{ offset: at * BLOCK, length: BLOCK }]

/** A VM, and a second pool. */
async function setUp() {
  const core = testCore()
  const config = { type: 'directory', shared: true } as const
  const other = await storageRecords(core).pools.create({ name: 'other', config, phase: 'ready', hostId: core.hostId })
  let root = ''
  const t = await testVmBackups({
    core,
    makePool(made) {
      root = made
      return createSimPool({ root })
    },
    openPool: pool => createSimPool({ root: pool.config.shared ? join(root, 'other') : root }),
  })
  const id = await t.make()
  const backup = vi.spyOn(t.engine, 'backup')
  const moveTo = (poolId: string) =>
    t.ended(t.service.diskMoves.move(t.configOf(id).disks[0]?.volumeId ?? '', { poolId }, BY))
  return {
    ...t,
    id,
    moveAway: () => moveTo(other.id),
    moveBack: () => moveTo(t.storage.localPoolId()),
    /** Backs it up, and returns the blocks that are read apart from those of a bitmap. */
    async read() {
      if (!(await t.backUp(id)).incremental) return 'all'
      const { sizeBytes = 0, changes } = backup.mock.lastCall?.[1].disks[0] ?? {}
      return [...new BlockMap(sizeBytes, changes).ranges()].map(({ offset }) => offset / BLOCK)
    },
  }
}

describe('a move', () => {
  it('carries the changes in each former file to the next backup, and no further', async () => {
    await using t = await setUp()
    await t.read()
    vi.spyOn(t.driver.backups, 'storedChanges').mockResolvedValueOnce(block(1)).mockResolvedValueOnce(block(2))
    await t.moveAway()
    await t.moveBack()
    expect([await t.read(), await t.read()]).toEqual([[1, 2], []])
  })

  it.each([1, 2])('that loses them makes the backup after %i moves read everything', async moves => {
    await using t = await setUp()
    await t.read()
    vi.spyOn(t.driver.backups, 'storedChanges').mockRejectedValueOnce(new Error('killed'))
    await t.moveAway()
    if (moves > 1) await t.moveBack()
    expect([await t.read(), await t.read()]).toEqual(['all', []])
  })
})

it.each([
  ['has gathered all changes', async () => true, []],
  ['finds a broken bitmap', async () => false, 'all'],
  ['fails', () => Promise.reject(new Error('no monitor')), 'all'],
])('a migration layer by layer is trusted or not when QEMU %s', async (_, gatherChanges, read) => {
  await using t = await setUp()
  await t.read()
  t.driver.backups.gatherChanges = gatherChanges
  const vm = { id: t.id, config: t.configOf(t.id) } as StoredVm
  const context = { core: t.core, driver: t.driver, tools: { storage: t.storage } } as unknown as VmContext
  await beforeCopyingTop(context, vm, vm.config.disks[0]?.volumeId ?? '')
  expect([await t.read(), await t.read()]).toEqual([read, []])
})

describe('with snapshots of its pool, a backup', () => {
  /** As a raw volume after a shutdown, without a bitmap. */
  const asRaw = ({ driver: { backups }, storage: { tracking } }: Awaited<ReturnType<typeof setUp>>) => {
    const [{ capture }, late] = [{ ...backups }, vi.fn(async (): Promise<ByteRange[]> => [])]
    backups.capture = async (id, disks, request) => ({
      ...(await capture(id, disks, { ...request, since: undefined })),
      writesSincePrepare: late,
    })
    tracking.supports = () => true
    const begin = vi.spyOn(tracking, 'begin').mockResolvedValue()
    return { late, begin, changes: vi.spyOn(tracking, 'changes').mockResolvedValue(block(1)) }
  }

  it('also reads what was written between snapshot and capture, and so does the next', async () => {
    await using t = await setUp()
    const { late } = asRaw(t)
    expect(await t.read()).toBe('all')
    late.mockResolvedValueOnce(block(2))
    expect([await t.read(), await t.read(), await t.read()]).toEqual([[1, 2], [1, 2], [1]])
  })

  it.each([
    ['begin', 'all'],
    ['late', 'all'],
    ['changes', [1]],
  ] as const)('reads everything when the step %s fails, and next time %j', async (step, next) => {
    await using t = await setUp()
    const steps = asRaw(t)
    await t.read()
    steps[step].mockRejectedValueOnce(new Error('took too long'))
    expect([await t.read(), await t.read(), await t.read()]).toEqual(['all', next, [1]])
  })
})
