import { expect, it } from 'vitest'
import { SETTINGS } from '../../mgmt/src/cluster/records/settings.rules.ts'
import { isTest, linesThatMatch, repoFiles, someOf } from './files.ts'

/** Either form of a key: `recordKey('settings', 'name')` and `${kindPrefix('settings')}name-`. */
const NAME = /(?:recordKey\('settings', ['`]|kindPrefix\('settings'\)\})([a-z-]+)/
/** Checks of the store read a key that does not exist. */
const CHECK = /store\.get\(kindPrefix\('settings'\)\)/

it('each record below "settings/" says where it goes when a host joins or leaves a cluster', () => {
  const sources = repoFiles().filter(path => /^mgmt\/src\/(?!testing\/).*\.ts$/.test(path) && !isTest(path))
  const keys = someOf(linesThatMatch(sources, /(recordKey|kindPrefix)\('settings'/), 'settings')
  const unnamed = keys.filter(line => !NAME.test(line) && !CHECK.test(line))
  expect(unnamed, 'write the name beside the key, so that this test finds it').toEqual([])
  const names = keys.flatMap(line => NAME.exec(line)?.[1] ?? [])
  expect([...new Set(names)].sort(), 'see cluster/records/settings.rules.ts').toEqual(Object.keys(SETTINGS).sort())
})
