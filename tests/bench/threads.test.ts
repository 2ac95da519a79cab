import { it } from 'vitest'
import { expectFigures } from './expect-figures.ts'
import { backupFigures } from './threads.ts'

it('the part threads of the bench yields the figures of backups', { timeout: 600_000 }, async () =>
  expectFigures(await backupFigures(), 8),
)
