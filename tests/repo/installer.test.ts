import { describe, expect, it } from 'vitest'
import { isTest, linesThatMatch, repoFiles, someOf } from './files.ts'
import { type Import, importsBelow, wayTo } from './import-graph.ts'

/**
 * The layers of the installer: files directly in `installer/` are pure, so that every decision about a disk can be
 * tested in a table. Side effects are in folders below it and in commands (`x.command.ts`), and may use the pure files.
 */
const isHelper = (path: string) => isTest(path) || /\/test-[^/]+\.ts$|^mgmt\/src\/testing\//.test(path)
const isPure = (path: string) => /^installer\/[^/]+\.ts$/.test(path) && !path.endsWith('.command.ts') && !isHelper(path)
/** Tools of the service, and its password hashing. */
const TOOLS = /^mgmt\/src\/(system\/|auth\/password\.ts$)/
/**
 * Files that the feature `installation` of the service may use; the second has side effects, and is for its drivers.
 */
const isDoor = (path: string) => /^installer\/(planning|execute\/plan-id)\.ts$/.test(path)
const SERVING = 'installer/execute/serving.ts'
const isDriver = (path: string) => /\.driver\.[a-z]+\.ts$/.test(path)
const isPackage = (to: string) => !/^(node:|mgmt\/|installer\/)/.test(to)

const imports = [...importsBelow('installer/'), ...importsBelow('mgmt/src/')].filter(({ from }) => !isHelper(from))
const own = imports.filter(({ from }) => from.startsWith('installer/'))
const pure = repoFiles().filter(isPure)

const told = (edges: Import[]) => edges.map(({ from, to }) => `${from} imports ${to}`)

describe('the installer', () => {
  it('every import refers to a file', () => {
    const known = new Set(repoFiles())
    expect(told(own.filter(({ to }) => !isPackage(to) && !to.startsWith('node:') && !known.has(to)))).toEqual([])
  })

  it('files directly in it import nothing with side effects, not even indirectly', () => {
    const effects = (to: string) =>
      to.startsWith('node:') ||
      (isPackage(to) && !/^(zod|yaml|ipaddr\.js|@exodus\/bytes\/.*)$/.test(to)) ||
      /^installer\/(.*\.command\.ts$|[^/]+\/)/.test(to) ||
      /^mgmt\/src\/(system|core\/(store|tasks|events|http))\/|\.(service|routes|store|driver)(\.[a-z]+)?\.ts$/.test(to)
    const ways = someOf(pure, 'pure files of the installer').map(path => wayTo(path, imports, effects))
    expect(ways.filter(way => way !== undefined).map(way => way.join(' → '))).toEqual([])
  })

  it('files directly in it use no clock, no random numbers and no asynchronous functions', () => {
    const pattern = /\basync\b|\bawait\b|Date\.now\(|new Date\(\)|Math\.random\(|process\.env/
    expect(linesThatMatch(pure, pattern)).toEqual([])
  })

  it('uses schemas, rules and helpers of the service; folders with side effects also its tools', () => {
    const shared = /\.(schema|rules)\.ts$|\/lib\/[^/]+\.ts$/
    const foreign = ({ from, to }: Import) => {
      if (!to.startsWith('mgmt/') || shared.test(to)) return false
      return isPure(from) || !TOOLS.test(to)
    }
    expect(told(own.filter(foreign))).toEqual([])
  })

  it('is used by the service through its commands, schemas, answer files and dialogues, and through its interfaces where disks are prepared', () => {
    const inside = imports.filter(({ from, to }) => from.startsWith('mgmt/') && to.startsWith('installer/'))
    const allowed = ({ from, to }: Import) =>
      /\.(command|schema)\.ts$|^installer\/(answers(\.fill|\.limits)?\.ts$|dialogue\/)/.test(to) ||
      (/^mgmt\/src\/(backups\/usb|host\/installation|storage\/(disks|types|encryption|mirrors))\//.test(from) &&
        (isDoor(to) || ((isDriver(from) || /\.type\.[a-z]+\.ts$/.test(from)) && to === SERVING)))
    expect(told(someEdges(inside).filter(edge => !allowed(edge)))).toEqual([])
  })
})

function someEdges(edges: Import[]): Import[] {
  if (edges.length === 0) throw new Error('nothing enters the installer: the rule checks nothing')
  return edges
}
