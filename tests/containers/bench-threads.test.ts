import { it } from 'vitest'
import { expectFigures } from '../bench/expect-figures.ts'
import { readResult } from '../bench/in-lab.ts'
import '../bench/threads.lab.ts'
import { labFigures, RESULT } from '../bench/threads.ts'

it('the part threads of the bench yields its figures', () => expectFigures(labFigures(readResult(RESULT)), 14))
