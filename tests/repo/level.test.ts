import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { SUPPORTED_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import { inRepo } from '../lib/paths.ts'

it('the image states the feature level of its service', () => {
  expect(readFileSync(inRepo('image/mkosi.finalize'), 'utf8')).toContain(`echo LIMIQUANTIX_LEVEL=${SUPPORTED_LEVEL} `)
})
