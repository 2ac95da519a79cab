import { expect, it } from 'vitest'
import { isTest, linesThatMatch, repoFiles, someOf, textOf } from './files.ts'
import { importsBelow, wayTo } from './import-graph.ts'

const SRC = 'mgmt/src/'
const isProduct = (path: string) =>
  /^mgmt\/src\/(?!testing\/).*\.ts$/.test(path) && !isTest(path) && !path.endsWith('.child.ts')
const sources = repoFiles().filter(isProduct)
const outsideCore = sources.filter(path => !path.startsWith(`${SRC}core/`))
const imports = importsBelow(SRC).filter(({ from }) => isProduct(from))

/** They move records unchanged between the store of a host and that of a cluster, with keys from the declarations. */
const movesStores = (path: string) => /^mgmt\/src\/cluster\/(records|membership)\//.test(path)

/** Tells the fencing guard, a process without the store, which keys it reads and renews in etcd. */
const ORDERS_GUARD = `${SRC}cluster/failover/index.ts`

it('only core/ builds keys', () => {
  expect(linesThatMatch(outsideCore, /\/limiquantix\/v1|\b(ALL_RECORDS|recordKey|kindPrefix|nameKey)\b/)).toEqual([])
})

it('features use the store through declarations, which preserve unknown fields', () => {
  const features = outsideCore.filter(path => !movesStores(path))
  const isRaw = (to: string) => /^mgmt\/src\/core\/(kinds\/keys|store\/follow)\.ts$/.test(to)
  expect(imports.filter(({ from, to }) => features.includes(from) && isRaw(to))).toMatchObject([{ from: ORDERS_GUARD }])
  expect(linesThatMatch(features, /\bop: 'put'|[sS]tore\.(commit|watch)\(/)).toEqual([])
})

it('the service loads every declaration, so that joining and leaving know all of them', () => {
  const declaring = outsideCore.filter(path => /\bdefine(Kind|Record|Collection)\(/.test(textOf(path)))
  const isLoaded = (path: string) =>
    wayTo(`${SRC}app.ts`, imports, to => to === path) ?? wayTo(`${SRC}deps.ts`, imports, to => to === path)
  expect(someOf(declaring, 'declarations').filter(path => isLoaded(path) === undefined)).toEqual([])
})

it('the example of a resource in the README is the one that is tested', () => {
  const readme = textOf('mgmt/README.md')
  for (const name of ['note.kind.ts', 'index.ts']) {
    const source = textOf(`${SRC}testing/notes/${name}`)
    expect(readme).toContain(source.slice(source.indexOf('export const')))
  }
})
