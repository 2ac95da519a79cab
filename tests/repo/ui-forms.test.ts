import { globSync } from 'node:fs'
import { expect, it } from 'vitest'
import { EDIT_FORMS, NOT_SIMULATED } from '../lib/edit-forms/table.ts'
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

it('each edit form has a row in tests/lib/edit-forms, or a reason why the simulator cannot show it', () => {
  // These two only pass useForm on, so each of their users counts as a form.
  const wrappers = /\/(routers\/entries\.ts|ProviderCard\.tsx)$/
  const formsIn = (file: string) => textOf(file).match(/\buse(Entry)?Form[(<]|<ProviderCard\b/g) ?? []
  const forms = globSync('ui/src/**/*.{ts,tsx}', { cwd: inRepo('.') })
    .filter(file => !file.startsWith('ui/src/forms/') && !wrappers.test(file))
    .flatMap(file => formsIn(file).map(() => file.replace(/^ui\/src\/pages\/|\.tsx?$/g, '')))
  const rows = Object.values(EDIT_FORMS).flatMap(table => Object.values(table).map(({ source }) => source))
  expect([...rows, ...Object.keys(NOT_SIMULATED)].sort()).toEqual(forms.sort())
})
