import { it } from 'vitest'
import { expectFigures } from '../bench/expect-figures.ts'
import '../bench/idle-host.lab.ts'
import { idleFigures, RESULT } from '../bench/idle-host.ts'
import { readResult } from '../bench/in-lab.ts'

it('the part idle of the bench yields its figures', () => expectFigures(idleFigures(readResult(RESULT)), 3))
