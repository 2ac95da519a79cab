import { it } from 'vitest'
import { expectFigures } from '../bench/expect-figures.ts'
import { benchPairs } from '../bench/pairs.ts'

it('the part starts of the bench yields its figures', async () => expectFigures(await benchPairs(), 4))
