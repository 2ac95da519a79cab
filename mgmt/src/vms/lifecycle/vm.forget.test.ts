import { expect, test, vi } from 'vitest'
import { BY, testVms } from '../../testing/vms.ts'
import { createSampler } from '../metrics/sampler.ts'

const samplers: ReturnType<typeof createSampler>[] = []
vi.mock('../metrics/sampler.ts', { spy: true })

test('nothing stays in memory about a VM that was deleted, or whose creation was undone', async () => {
  await using t = await testVms()
  for (const { value } of vi.mocked(createSampler).mock.results) samplers.push(value)
  const forgotten = vi.spyOn(samplers[0] as (typeof samplers)[number], 'forget')
  const id = await t.make()
  await t.ended(t.service.remove(id, true, BY))
  expect(forgotten.mock.calls).toEqual([[id]])
  await expect(t.make({ name: 'x-error-503' })).rejects.toThrow()
  expect(forgotten.mock.calls).toHaveLength(2)
})
