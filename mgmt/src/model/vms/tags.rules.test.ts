import { expect, it } from 'vitest'
import { hasAnyTag, parseTags, withoutTags } from './tags.rules.ts'

it('compares tags without regard to case', () => {
  expect(hasAnyTag(['db', 'DC'], ['web', 'dc'])).toBe(true)
  expect(hasAnyTag(['dc1'], ['dc'])).toBe(false)
  expect(withoutTags(['Web', 'Zürich', 'db'], ['web', 'ZÜRICH'])).toEqual(['db'])
})

it('splits a list at commas, semicolons, tabs and line breaks, but not at spaces', () => {
  expect(parseTags('web, Tier 1;db\tWEB\r\nshop,')).toEqual(['web', 'Tier 1', 'db', 'shop'])
})
