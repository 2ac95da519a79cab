import { it } from 'vitest'
import { expectFigures } from '../bench/expect-figures.ts'
import { readResult } from '../bench/in-lab.ts'
import '../bench/start-at-once.lab.ts'
import { RESULT, startFigures } from '../bench/start-at-once.ts'

it('the part cutover of the bench yields its figures', () => expectFigures(startFigures(readResult(RESULT)), 2))
