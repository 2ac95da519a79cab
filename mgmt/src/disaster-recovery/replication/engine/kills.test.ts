import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { until } from '../../../../../tests/lib/wait.ts'
import { type Mistake, replicateWithKills } from '../../../testing/replication/kills.ts'
import { localHosts } from '../../../testing/replication/local-hosts.ts'

const KILLS = Number(process.env.KILLS ?? 50)
const SEED = Number(process.env.SEED ?? 1)

it(`${KILLS} kills of the seed ${SEED} leave no inconsistent replica`, { timeout: KILLS * 20_000 }, async () => {
  const result = await replicateWithKills(SEED, KILLS)
  expect(result).toMatchObject({ kills: KILLS, inconsistent: 0 })
  expect(result.checked).toBeGreaterThan(KILLS / 2)
  expect(result.checkedPoints).toBeGreaterThan(result.checked)
})

it.each<Mistake>(['logs are not applied again', 'the live disks are read', 'undo logs are built again'])(
  'the check fails when %s',
  { timeout: 600_000 },
  async mistake => {
    expect(await replicateWithKills(SEED, 100, mistake)).toMatchObject({ inconsistent: 1 })
  },
)

it('has a worker only while it is used', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'lqx-replica-'))
  const { target } = await localHosts(directory.path, { idleMs: 10 })
  expect(await target.list()).toEqual([])
  expect(target.hasWorker()).toBe(false)
  await target.setSealed('a', true)
  expect(target.hasWorker()).toBe(true)
  await until('the worker ends', () => !target.hasWorker())
  expect(await target.state('a')).toMatchObject({ isSealed: true })
  await target.close()
})
