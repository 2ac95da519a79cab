import { it } from 'vitest'
import { expectFigures } from './expect-figures.ts'
import { benchTerraform } from './terraform.ts'

it('the part terraform of the bench yields its figure', async () => expectFigures(await benchTerraform(), 1), 600_000)
