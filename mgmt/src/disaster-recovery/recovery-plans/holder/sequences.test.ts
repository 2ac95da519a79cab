import { expect, it } from 'vitest'
import { BATCH, batchOf, runSequences } from '../../../testing/sequences/sequences.ts'

/** `SEED` is the first seed, and `SEQUENCES` their number. */
const { FULL, SEED, SEQUENCES = SEED ? 1 : FULL ? 1_000 : BATCH } = process.env
const seeds = Array.from({ length: Number(SEQUENCES) }, (_, at) => Number(SEED ?? 0) + at)
const batches = [...Map.groupBy(seeds, batchOf).values()].map(batch => [batch[0], batch.at(-1), batch] as const)

it.concurrent.for(batches)(
  'the sequences %i to %i leave no two live copies, and their ready plans fail over',
  { timeout: 900_000 },
  async ([, , batch], { annotate }) => {
    const counts = await runSequences(batch)
    await annotate(JSON.stringify(Object.fromEntries(counts)))
    // Refusals are allowed, so a product that refused everything would pass.
    if (batch.length === BATCH) expect([...counts.keys()]).toContain('unplanned failover')
  },
)
