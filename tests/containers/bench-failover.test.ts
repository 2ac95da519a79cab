import { it } from 'vitest'
import { expectFigures } from '../bench/expect-figures.ts'
import '../bench/failover.lab.ts'
import { failoverFigures, RESULT } from '../bench/failover.ts'
import { readResult } from '../bench/in-lab.ts'

it('the part failover of the bench yields its figures', () => expectFigures(failoverFigures(readResult(RESULT)), 3))
