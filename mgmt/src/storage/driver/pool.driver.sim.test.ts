import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { body, poolContract } from './pool.contract.ts'
import { createSimPool, type SimPoolOptions } from './pool.driver.sim.ts'

const roots: string[] = []
const makePool = async (options: Partial<SimPoolOptions> = {}) => {
  const root = await mkdtemp(join(tmpdir(), 'lqx-sim-pool-'))
  roots.push(root)
  return createSimPool({ root, ...options })
}
afterEach(async () => {
  for (const root of roots.splice(0)) await rm(root, { recursive: true })
})
const never = new AbortController().signal

describe('simulated pool', () => {
  poolContract(makePool)

  it('reports a full pool, and keeps the received part of an upload', async () => {
    const pool = await makePool({ capacityBytes: 10_000 })
    const id = newId()
    expect(await pool.appendUpload(id, 0, 8000, body([Buffer.alloc(8000)]))).toMatchObject({ end: 'complete' })
    const full = await pool.appendUpload(id, 8000, 8000, body([Buffer.alloc(8000)]))
    expect(full).toEqual({ offset: 8000, end: 'no-space' })
    await expect(pool.createVolume(newId(), 1_048_576, never)).rejects.toMatchObject({ code: 'no_space' })
    expect(await pool.listVolumeIds()).toEqual([])
    expect((await pool.space()).availableBytes).toBe(2000)
  })

  it.each(['thin', 'thick'] as const)(
    'counts a %s volume once when it has grown in another file',
    async provisioning => {
      const pool = await makePool({ capacityBytes: 100_000 })
      const id = newId()
      await pool.createVolume(id, 10_000, never, provisioning)
      const volume = { id, config: { file: await pool.layers.ensurePermanentName({ id }), provisioning } }
      await pool.growVolume(volume, 20_000)
      expect((await pool.space()).availableBytes).toBe(provisioning === 'thick' ? 80_000 : 94_000)
      await pool.deleteVolume(volume)
      expect((await pool.space()).availableBytes).toBe(100_000)
    },
  )

  it.each([
    ['web-error-nospace', 'no_space'],
    ['web-error-503', 'unavailable'],
  ])('fails on request: %s', async (name, code) => {
    const pool = await makePool({ nameOf: async () => name })
    await expect(pool.createVolume(newId(), 1_048_576, never)).rejects.toMatchObject({ code })
  })

  it('fails in the configured share of calls, in the same ones each time', async () => {
    const run = async () => {
      const pool = await makePool({ chaosPercent: 20 })
      const results: boolean[] = []
      for (let i = 0; i < 100; i++) {
        results.push(
          await pool.createVolume(newId(), 512, never).then(
            () => true,
            () => false,
          ),
        )
      }
      return results
    }
    const first = await run()
    expect(first.filter(ok => !ok)).toHaveLength(20)
    expect(await run()).toEqual(first)
  })
})
