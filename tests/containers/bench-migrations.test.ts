import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { it } from 'vitest'
import { expectFigures } from '../bench/expect-figures.ts'
import { readResult } from '../bench/in-lab.ts'
import { migrationFigures, PROGRAM, RESULT } from '../bench/migrations.ts'

it('the part migrations of the bench yields its figures', async ({ signal }) => {
  await promisify(execFile)(process.execPath, [PROGRAM, RESULT], { signal })
  expectFigures(migrationFigures(readResult(RESULT)), 4)
}, 1_200_000)
