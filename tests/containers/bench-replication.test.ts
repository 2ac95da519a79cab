import { it } from 'vitest'
import { expectFigures } from '../bench/expect-figures.ts'
import { readResult } from '../bench/in-lab.ts'
import '../bench/replication.lab.ts'
import { RESULT, replicationFigures } from '../bench/replication.ts'

it('the part replication of the bench yields its figures', () =>
  expectFigures(replicationFigures(readResult(RESULT)), 4))
