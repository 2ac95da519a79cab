import { it } from 'vitest'
import { expectFigures } from '../bench/expect-figures.ts'
import { benchManyVms } from '../bench/many-vms.ts'
import { benchMap } from '../bench/map.ts'
import { benchUi } from '../bench/ui.ts'
import { benchIdleEstate, benchWalk } from '../bench/walk.ts'

it.each([
  { name: 'ui', part: benchUi, figures: 1 },
  { name: 'map', part: benchMap, figures: 2 },
  { name: 'vms', part: benchManyVms, figures: 4 },
  { name: 'walk', part: benchWalk, figures: 12 },
  { name: 'idle-estate', part: benchIdleEstate, figures: 1 },
])('the part $name of the bench yields its figures', { timeout: 900_000 }, async ({ part, figures }) =>
  expectFigures(await part(), figures),
)
