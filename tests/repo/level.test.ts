import { expect, it } from 'vitest'
import { FEATURES, RELEASED_FEATURES } from '../../mgmt/src/core/api/features.routes.ts'
import { FLOOR_LEVEL, SUPPORTED_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import { PREVIOUS, releasedFile } from '../lib/releases.ts'
import { isTest, linesThatMatch, repoFiles, someOf, textOf } from './files.ts'

const OLD = `[1-${FLOOR_LEVEL}]\\b`

it('the image states the feature level of its service', () => {
  expect(textOf('image/mkosi.finalize')).toContain(`echo LIMIQUANTIX_LEVEL=${SUPPORTED_LEVEL} `)
})

it('the API lists every feature that the previous release did', () => {
  const source = releasedFile(PREVIOUS, 'mgmt/src/core/api/features.routes.ts')
  const released = [...source.matchAll(/^ {2}'?([\w-]+)'?: \d,$/gm)].map(([, name = '']) => name)
  expect([...RELEASED_FEATURES, ...Object.keys(FEATURES)]).toEqual(expect.arrayContaining(someOf(released, 'names')))
})

it('docs/updates.md lists each feature, under the heading of its level if it needs one', () => {
  const sections = textOf('docs/updates.md').split(/^#+ /m)
  const headingOf = (level = 0) => (level > FLOOR_LEVEL ? `Level ${level}` : 'Other names in the API')
  const unlisted = [...RELEASED_FEATURES, ...Object.keys(FEATURES)].filter(
    name => !sections.find(text => text.startsWith(`${headingOf(FEATURES[name])}\n`))?.includes(`\`${name}\``),
  )
  expect(unlisted.map(name => `${name} under "### ${headingOf(FEATURES[name])}"`)).toEqual([])
})

/** A check, a comparison or a constant for a level that every running host has. */
const OLD_GATE = new RegExp(
  [
    `[lL]evels?\\??\\.(check|require)\\((\\.\\.\\.|${OLD})`,
    `[lL]evels?(\\.view\\(\\))?(\\??\\.current(\\(\\))?)? ([<>]|[!=]=)=? ${OLD}`,
    `^ +since: ${OLD}`,
    `(?<!CPU_)LEVEL = \\[?${OLD}`,
    '\\bFLOOR_LEVEL\\b|[<>]=? FIRST_LEVEL',
  ].join('|'),
)

it.each([
  ["core.level.require(4, 'A mirrored pool')", true],
  ['if (core.level.current() < 3) return', true],
  ['enabled && cluster.level.current >= 3', true],
  ['const serial = level >= 3 ? seen : undefined', true],
  ['export const HOLDER_LEVEL = 4', true],
  ['  since: 2,', true],
  [`core.level.require(${SUPPORTED_LEVEL}, 'A new kind')`, false],
  [`if (core.level.current() < ${SUPPORTED_LEVEL}) return`, false],
])('the rule for old feature levels judges %s', (line, isOld) => {
  expect(OLD_GATE.test(line)).toBe(isOld)
})

it('only the conversion of older data knows the feature levels up to its floor', () => {
  // The levels in `system/` are those of CPUs and hash trees.
  const knows = /^mgmt\/src\/(upgrade|(core|cluster)\/level|system|testing)\//
  const sources = repoFiles().filter(path => /^(mgmt\/src|ui\/src|automation)\/.*\.tsx?$/.test(path) && !isTest(path))
  const others = someOf(
    sources.filter(path => !knows.test(path)),
    'sources',
  )
  expect(linesThatMatch(others, OLD_GATE)).toEqual([])
})

it('the manual names them only in the upgrade notes', () => {
  const pages = repoFiles().filter(path => /^docs\/(?!upgrade-notes|earlier-upgrades|asvs).*\.md$/.test(path))
  const named = new RegExp(`(?<!x86-64 )\\blevel(\\]\\([^)]*\\))?\\s${OLD}`, 'i')
  expect(someOf(pages, 'pages').filter(path => named.test(textOf(path)))).toEqual([])
})
