import { it } from 'vitest'
import { expectFigures } from './expect-figures.ts'
import { benchVsphere } from './vsphere.ts'

it('the part vsphere of the bench yields its figures', { timeout: 1_800_000 }, async () =>
  expectFigures(await benchVsphere(), 4),
)
