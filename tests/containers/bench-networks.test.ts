import { it } from 'vitest'
import { expectFigures } from '../bench/expect-figures.ts'
import '../bench/networks.lab.ts'
import { readResult } from '../bench/in-lab.ts'
import { networkFigures, RESULT } from '../bench/networks.ts'

it('the part networks of the bench yields its figures', () => expectFigures(networkFigures(readResult(RESULT)), 9))
