import { it } from 'vitest'
import { expectFigures } from '../bench/expect-figures.ts'
import '../bench/success.lab.ts'
import { readResult } from '../bench/in-lab.ts'
import { RESULT, successFigures } from '../bench/success.ts'

it('the part success of the bench yields its figures', () => expectFigures(successFigures(readResult(RESULT)), 7))
