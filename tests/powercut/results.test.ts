import { appendFile, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Judged } from './campaign.ts'
import { Results } from './results.ts'

const CAMPAIGN = { count: 200, boots: 50, seed: 1 }
const after = (end: number): Judged => ({
  cut: { end, loss: 'some', seed: 7 },
  phase: 'install',
  chosen: 'a.efi',
  version: '1.0.0',
  faults: [],
  booted: { version: '1.0.0', killedAt: 4000, bootMs: 60_000, faults: [] },
})

let dir = ''
beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'results-'))
})
afterAll(async () => {
  await rm(dir, { recursive: true })
})

it('returns earlier results of the same campaign, without incomplete ones', async () => {
  const first = await Results.open(dir, CAMPAIGN)
  expect(first.get(after(10).cut)).toBeUndefined()
  await first.add(after(10))
  await appendFile(join(dir, '200-50-1.jsonl'), '\n{"cut":{"end":20,"lo')
  await first.add(after(30))

  const second = await Results.open(dir, CAMPAIGN)
  expect(second.get(after(10).cut)).toEqual(after(10))
  expect(second.get(after(20).cut)).toBeUndefined()
  expect(second.get(after(30).cut)).toEqual(after(30))
  expect((await Results.open(dir, { ...CAMPAIGN, seed: 2 })).get(after(10).cut)).toBeUndefined()
})
