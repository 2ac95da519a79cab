import { it } from 'vitest'
import { expectFigures } from '../bench/expect-figures.ts'
import { readResult } from '../bench/in-lab.ts'
import '../bench/parallel-disks.lab.ts'
import { parallelFigures, RESULT } from '../bench/parallel-disks.ts'

it('the part parallel-disks of the bench yields its figures', () =>
  expectFigures(parallelFigures(readResult(RESULT)), 1))
