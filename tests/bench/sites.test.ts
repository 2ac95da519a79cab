import { it } from 'vitest'
import { expectFigures } from './expect-figures.ts'
import { benchSites } from './sites.ts'

it('the part sites of the bench yields its figures', { timeout: 600_000 }, async () =>
  expectFigures(await benchSites(), 7),
)
