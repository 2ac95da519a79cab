import { globSync } from 'node:fs'
import { expect, it } from 'vitest'
import { inRepo } from '../lib/paths.ts'
import { someOf, textOf } from './files.ts'

const pages = someOf(globSync('ui/src/pages/**/*.{ts,tsx}', { cwd: inRepo('.') }), 'pages')
const pagesWith = (pattern: RegExp) => pages.filter(file => pattern.test(textOf(file)))

it('no page handles an ETag itself: useForm and withCurrent pair it with the values that it belongs to', () => {
  expect(pagesWith(/\betag\b/)).toEqual([])
})

it('only forms that store nothing do without the protection of their input', () => {
  const storesNothing = /\/login\/|\/(TestCard|LdapLookup|TracePage)\.tsx$/
  const unprotected = pagesWith(/<form[\s>]/).filter(file => !textOf(file).includes('useUnsaved('))
  expect(unprotected.filter(file => !storesNothing.test(file))).toEqual([])
})
