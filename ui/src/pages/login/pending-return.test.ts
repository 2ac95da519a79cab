import { expect, it } from 'vitest'
import { pendingReturn } from './pending-return.ts'

it('offers what the provider has sent only until the user is logged in', () => {
  const pending = pendingReturn(() => '?state=a&code=b')
  expect([pending.query(), pending.query()]).toEqual(['?state=a&code=b', '?state=a&code=b'])
  pending.end()
  expect(pending.query()).toBeUndefined()
})
