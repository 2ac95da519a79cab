import { dirname } from 'node:path'
import { describe, expect, it } from 'vitest'
import { isTest, isTypeScript, linesThatMatch, repoFiles, someOf, textOf } from './files.ts'
import { type Import, importsBelow, importsOf, wayTo } from './import-graph.ts'

const SRC = 'mgmt/src/'
const isHelper = (path: string) => isTest(path) || path.startsWith(`${SRC}testing/`) || path.endsWith('.child.ts')
const imports = importsBelow(SRC).filter(({ from }) => !isHelper(from))
const files = [...new Set(imports.map(({ from }) => from))]

const isIn = (folder: string) => (path: string) => path.startsWith(`${SRC}${folder}/`)
const isPackage = (to: string) => !/^(node:|mgmt\/|installer\/)/.test(to)
const isDriver = (path: string) => /\.driver\.[a-z]+\.ts$/.test(path)
const isPure = (path: string) => /\.(rules|plan|parse)\.ts$/.test(path)
/** The feature that a file belongs to: a folder of its own, or one below `host/`, `updates/` or `monitoring/`. */
const featureOf = (path: string) => {
  const [, folder] = /^mgmt\/src\/((?:host|updates|monitoring)\/[^/]+|[^/]+)\//.exec(path) ?? []
  return folder === undefined || /^(core|system|testing)$/.test(folder) ? undefined : folder
}
/** The part of a feature that others may import: its schemas, its rules, and the ports that describe its behaviour. */
const isPublic = (path: string) => /\.(schema|rules|kind|port)\.ts$/.test(path)

const broken = (rule: (edge: Import) => boolean) =>
  imports.filter(rule).map(({ from, to, typeOnly }) => `${from} imports ${typeOnly ? 'type ' : ''}${to}`)

describe('the parser for imports', () => {
  it('understands every form', () => {
    const source = [
      "import { a } from './a.ts'",
      "import type { B } from './b.ts'",
      "import {\n  type C,\n  type D,\n} from '../c/c.ts'",
      "export { e, type F } from 'package'",
      "import 'node:fs'",
      "const g = await import('./g.ts')",
      "type H = import('./h.ts').H",
      "/** import { x } from './x.ts' */",
      "// import { y } from './y.ts'",
    ].join('\n')
    expect(importsOf('mgmt/src/vms/z.ts', source)).toEqual(
      [
        ['mgmt/src/vms/a.ts', false],
        ['mgmt/src/vms/b.ts', true],
        ['mgmt/src/c/c.ts', true],
        ['package', false],
        ['node:fs', false],
        ['mgmt/src/vms/g.ts', false],
        ['mgmt/src/vms/h.ts', true],
      ].map(([to, typeOnly]) => ({ from: 'mgmt/src/vms/z.ts', to, typeOnly })),
    )
  })

  it('finds the path to a file that should not be reachable', () => {
    const edge = (from: string, to: string, typeOnly = false): Import => ({ from, to, typeOnly })
    const edges = [edge('a', 'b'), edge('b', 'c'), edge('c', 'a'), edge('a', 'd', true)]
    expect(wayTo('a', edges, path => path === 'c')).toEqual(['a', 'b', 'c'])
    expect(wayTo('a', edges, path => path === 'd')).toBeUndefined()
  })
})

describe('programs are started in one place', () => {
  const sources = repoFiles().filter(path => isTypeScript(path) && /^(mgmt|installer)\//.test(path) && !isTest(path))

  it('only system/exec.ts uses child processes', () => {
    const users = sources.filter(path => importsOf(path).some(({ to }) => /^(node:)?child_process$/.test(to)))
    expect(users).toEqual(['mgmt/src/system/exec.ts'])
  })

  it('only system/systemd/transient-unit.ts starts transient units', () => {
    expect(sources.filter(path => textOf(path).includes('systemd-run'))).toEqual([
      `${SRC}system/systemd/transient-unit.ts`,
    ])
  })

  it('never through a shell', () => {
    // In cloud-init, `shell` is the login shell of a guest's user.
    const others = sources.filter(path => !isIn('vms/cloud-init')(path))
    expect(linesThatMatch(others, /\bshell\s*:/)).toEqual([])
    expect(linesThatMatch(sources, /['"](ba|da)?sh['"]\s*,\s*\[\s*['"]-c/)).toEqual([])
  })
})

describe('the files of users are decoded in one place', () => {
  const sources = repoFiles().filter(
    path => isTypeScript(path) && /^(mgmt\/src|installer|automation|ui\/src)\//.test(path) && !isHelper(path),
  )
  const usersOf = (pattern: RegExp) => sources.filter(path => pattern.test(textOf(path)))

  it('only core/lib/decode-text.ts uses the decoder, and no file looks for UTF-16', () => {
    expect(usersOf(/@exodus\/bytes\//)).toEqual([`${SRC}core/lib/decode-text.ts`])
    expect(usersOf(/['"]utf-16|readAsText|\bfiles?\b[^\s(]*\.text\(\)/)).toEqual([])
  })

  it('TextDecoder only reads fields and protocols whose encoding is fixed', () => {
    expect(usersOf(/\bTextDecoder\b/)).toEqual([
      // The exception: Excel saves CSV in a code page that the file does not declare.
      'automation/rvtools/csv.ts',
      `${SRC}auth/dn.rules.ts`,
      `${SRC}storage/content/tar.rules.ts`,
      `${SRC}system/machine/smbios.parse.ts`,
      `${SRC}system/systemd/journalctl.parse.ts`,
      `${SRC}vmware/vsphere/soap.ts`,
    ])
  })
})

describe('VMs are started in one place', () => {
  const usersOf = (call: RegExp) => files.filter(path => !path.endsWith('.contract.ts') && call.test(textOf(path)))

  it('only power/start.ts asks a driver to start one', () => {
    expect(
      usersOf(/\.act\([^,]+, 'start'|\.startLinked\(|driver\.restore\(/).filter(path => !isIn('vms/sim')(path)),
    ).toEqual([`${SRC}vms/power/start.ts`])
  })

  it('only libvirt/start.ts builds the definition of a run, and boots it', () => {
    expect(usersOf(/\bforOneRun\(|virsh\.start(Once)?\(/)).toEqual([`${SRC}vms/libvirt/start.ts`])
  })
})

describe('layers', () => {
  it('every import refers to a file', () => {
    const known = new Set(repoFiles())
    expect(broken(({ to }) => to.startsWith('mgmt/') && !known.has(to))).toEqual([])
  })

  it('system/ uses Node, its own files, zod to parse the output of tools, and helpers that need only Node', () => {
    someOf(files.filter(isIn('system')), 'files in system/')
    const isHelper = (path: string) =>
      /\/core\/lib\/(cached|in-turn|read-line|read-up-to|retry|succeeds)\.ts$/.test(path)
    const allowed = (to: string) => to.startsWith('node:') || to === 'zod' || isIn('system')(to) || isHelper(to)
    expect(broken(({ from, to }) => isIn('system')(from) && !allowed(to))).toEqual([])
    expect(broken(({ from, to }) => isHelper(from) && !to.startsWith('node:'))).toEqual([])
  })

  it('services, routes, rules and plans do not import system/ or a real driver, not even indirectly', () => {
    const services = someOf(
      files.filter(path => /\.(service|routes|rules|plan|steps|store|schema)\.ts$/.test(path)),
      'services',
    )
    const ways = services.map(path => wayTo(path, imports, to => isIn('system')(to) || isDriver(to)))
    expect(ways.filter(way => way !== undefined).map(way => way.join(' → '))).toEqual([])
  })

  it('routes handle HTTP and call services: no store, no driver', () => {
    const wrong = (to: string) => isIn('core/store')(to) || /\.(driver|store|steps|plan)(\.[a-z]+)?\.ts$/.test(to)
    expect(broken(({ from, to }) => from.endsWith('.routes.ts') && wrong(to))).toEqual([])
  })

  it('services do not handle HTTP', () => {
    const isHttp = (to: string) =>
      /^(@fastify\/.*|fastify.*)$/.test(to) || to.endsWith('.routes.ts') || isIn('core/http')(to)
    expect(broken(({ from, to }) => /\.(service|steps|plan|rules)\.ts$/.test(from) && isHttp(to))).toEqual([])
  })

  it('drivers use no store, no tasks and no events', () => {
    const isCore = (to: string) => ['store', 'tasks', 'events', 'http'].some(folder => isIn(`core/${folder}`)(to))
    expect(broken(({ from, to, typeOnly }) => /\.driver(\.|$)/.test(from) && isCore(to) && !typeOnly)).toEqual([])
  })

  it('a feature imports only schemas, rules and ports of another, also as types', () => {
    const foreign = ({ from, to }: Import) => {
      const [own, other] = [featureOf(from), featureOf(to)]
      return own !== undefined && other !== undefined && own !== other && !isPublic(to)
    }
    expect(broken(foreign)).toEqual([])
  })

  it('the ports of features declare only types', () => {
    const ports = repoFiles().filter(path => path.endsWith('.port.ts') && featureOf(path) !== undefined)
    expect(linesThatMatch(someOf(ports, 'ports'), /^(export )?(const|function|class|async)\b/)).toEqual([])
  })

  it('core/ imports no feature and nothing of the composition root, not even types', () => {
    someOf(files.filter(isIn('core')), 'files in core/')
    const allowed = (to: string) => !to.startsWith(SRC) || isIn('core')(to) || isIn('system')(to)
    expect(broken(({ from, to }) => isIn('core')(from) && !allowed(to))).toEqual([])
  })

  it("only the simulation imports simulated drivers, apart from the features' entry points and the composition root", () => {
    const door = /\/index\.ts$|^mgmt\/src\/sim\.ts$|\.sim\.ts$|\.sim-seed\.ts$/
    expect(broken(({ from, to }) => to.endsWith('.driver.sim.ts') && !door.test(from))).toEqual([])
  })
})

describe('the order of the features', () => {
  const foldersIn = (cell = '') => [...cell.matchAll(/`([^`]+)\/`/g)].map(([, folder = '']) => folder)
  const [, section = ''] = /^## The order of the features$(.*?)^## /ms.exec(textOf('ARCHITECTURE.md')) ?? []
  const order = [...section.matchAll(/^\| \d+ [\w ]+ \|([^|]+)\|/gm)].flatMap(([, cell]) => foldersIn(cell))
  /** The table of the pairs that import from each other: a folder, and the later one that it may import. */
  const exceptions = [...section.matchAll(/^\| `([^`]+)\/` \| `([^`]+)\/` \| \w/gm)].map(
    ([, user = '', used = '']) =>
      ({ from, to }: Import) =>
        isIn(user)(from) && isIn(used)(to),
  )
  const folderOf = (path: string) => /^mgmt\/src\/([^/]+)\//.exec(path)?.[1]
  /** The composition root comes after all folders. */
  const rankOf = (path: string) => order.indexOf(folderOf(path) ?? '') + 1 || Number.POSITIVE_INFINITY
  const goesUp = ({ from, to, typeOnly }: Import) => !typeOnly && to.startsWith(SRC) && rankOf(to) > rankOf(from)

  it('names each folder once', () => {
    expect(order.toSorted()).toEqual([...new Set(files.flatMap(path => folderOf(path) ?? []))].sort())
  })

  it('lets no folder import a value from a later one', () => {
    expect(broken(edge => goesUp(edge) && !exceptions.some(allows => allows(edge)))).toEqual([])
  })

  it('has at most three exceptions, and none that is unused', () => {
    expect(exceptions.length).toBeLessThanOrEqual(3)
    for (const allows of exceptions) expect(imports.filter(goesUp).some(allows)).toBe(true)
  })

  it('keeps model/ to kinds, schemas and rules', () => {
    const model = repoFiles().filter(path => isIn('model')(path) && !isTest(path))
    expect(someOf(model, 'files in model/').filter(path => !/\.(kind|schema|rules)\.ts$/.test(path))).toEqual([])
  })
})

it.each(['storage', 'vms', 'cluster'])('%s/ has at most 20 files at its top: the rest is in folders by topic', name => {
  const top = repoFiles().filter(path => dirname(path) === `${SRC}${name}`)
  expect(someOf(top, `files in ${name}/`).length).toBeLessThanOrEqual(20)
})

describe('the layers of vms/', () => {
  const VMS = `${SRC}vms/`
  /** The rows of the table in the README of the service, from the lowest layer to the highest. */
  const layers = [...textOf('mgmt/README.md').matchAll(/^\| \d [a-z ]+ \|([^|]+)\|/gm)].map(([, parts = '']) =>
    [...parts.matchAll(/`([^`]+)`/g)].map(([, part]) => `${VMS}${part}`),
  )
  /** The longest entry that matches decides, so `backup/driver/` can be below `backup/`. */
  const layerOf = (path: string) => {
    const [part = ''] = layers
      .flat()
      .filter(each => path.startsWith(each))
      .sort((a, b) => b.length - a.length)
    return path.endsWith('.routes.ts') ? layers.length - 1 : layers.findIndex(parts => parts.includes(part))
  }
  const isDeclaration = (path: string) => isPure(path) || /\.(schema|kind|port|store|driver)\.ts$/.test(path)
  const parts = files.filter(path => isIn('vms')(path) && !isDeclaration(path))

  it('have every part in one layer, and name none that is missing', () => {
    expect(someOf(parts, 'parts of vms/').filter(path => layerOf(path) === -1)).toEqual([])
    expect(layers.flat().filter(part => !repoFiles().some(path => path.startsWith(part)))).toEqual([])
  })

  it('import nothing from a higher layer, not even types', () => {
    expect(broken(({ from, to }) => parts.includes(from) && parts.includes(to) && layerOf(to) > layerOf(from))).toEqual(
      [],
    )
  })

  it('take only the members of VmContext that they need, unless they connect other parts', () => {
    const connecting = ['vm.context.ts', 'migration/index.ts', 'recovery/startup.ts'].map(file => VMS + file)
    const others = parts.filter(path => !connecting.includes(path))
    expect(linesThatMatch(others, /(:|extends|&|=) VmContext\b(?!\[)/)).toEqual([])
  })
})

describe('rules, plans and parsers are pure', () => {
  const pure = files.filter(isPure)

  it('import nothing with side effects, not even indirectly: no part of Node, no service, no driver, no store', () => {
    const effects = (to: string) =>
      to.startsWith('node:') ||
      (isPackage(to) && !/^(zod|fast-xml-parser|yaml|ipaddr\.js|@exodus\/bytes\/.*)$/.test(to)) ||
      /\.(service|routes|steps|store|driver)(\.[a-z]+)?\.ts$/.test(to) ||
      ['system', 'core/store', 'core/tasks', 'core/events', 'core/http'].some(
        folder => isIn(folder)(to) && !to.endsWith('.schema.ts'),
      )
    const ways = someOf(pure, 'rules and plans').map(path => wayTo(path, imports, effects))
    expect(ways.filter(way => way !== undefined).map(way => way.join(' → '))).toEqual([])
  })

  it('use no clock, no random numbers and no asynchronous functions', () => {
    const all = repoFiles().filter(path => path.startsWith(SRC) && isPure(path))
    expect(linesThatMatch(all, /\basync\b|\bawait\b|Date\.now\(|new Date\(\)|Math\.random\(|process\.env/)).toEqual([])
  })
})

it('every driver interface has a real and a simulated implementation', () => {
  const interfaces = repoFiles().filter(path => /^mgmt\/src\/.*\.driver\.ts$/.test(path))
  for (const path of someOf(interfaces, 'driver interfaces')) {
    const folder = path.slice(0, path.lastIndexOf('/') + 1)
    const lives = repoFiles().filter(other => other.startsWith(folder) && isDriver(other))
    expect(
      lives.some(life => life.endsWith('.sim.ts')),
      `${path} has a simulator`,
    ).toBe(true)
    expect(
      lives.some(life => !life.endsWith('.sim.ts')),
      `${path} has a real driver`,
    ).toBe(true)
    expect(textOf(path)).toMatch(/\/\*\*/)
  }
})

it('the command line, Terraform and Ansible import nothing from the UI', () => {
  const imported = importsBelow('automation/').map(({ to }) => to)
  expect(someOf(imported, 'imports').filter(path => path.startsWith('ui/'))).toEqual([])
})
