import { dirname, join } from 'node:path'
import { type ESTree, parseSync, Visitor } from 'vite'
import { nameOf } from './rotation.ts'
import type { Run } from './run-log.ts'

/** Which tests run on the image, read from their sources without running them. Pure. */

export interface Source {
  path: string
  text: string
}

/** A declaration at the top of a module, such as a stage, or the statements with which a file declares its own tests. */
interface Group {
  /** `path#name`, or the path alone. */
  key: string
  titles: string[]
  /** The keys of the declarations that it refers to. */
  uses: string[]
}

type Statement = ESTree.Program['body'][number]

/** `it` for `it(…)`, `it.runIf(…)(…)` and `it.each(…)(…)`. */
function rootOf(node: ESTree.Node): string | undefined {
  if (node.type === 'CallExpression') return rootOf(node.callee)
  if (node.type === 'MemberExpression') return rootOf(node.object)
  return node.type === 'Identifier' ? node.name : undefined
}

function titleOf(node: ESTree.Node | undefined): string | undefined {
  if (node?.type === 'TemplateLiteral') return node.quasis.map(({ value }) => value.cooked).join('…')
  return node?.type === 'Literal' && typeof node.value === 'string' ? node.value : undefined
}

/** The name of the function that a statement declares. */
function functionOf(statement: Statement): string | undefined {
  const declaration = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement
  if (declaration?.type === 'FunctionDeclaration') return declaration.id?.name
  const [variable] = declaration?.type === 'VariableDeclaration' ? declaration.declarations : []
  const isFunction = variable?.init?.type === 'ArrowFunctionExpression'
  return isFunction && variable.id.type === 'Identifier' ? variable.id.name : undefined
}

function groupsOf({ path, text }: Source): Group[] {
  const { program } = parseSync(path, text)
  const importedFrom = new Map<string, string>()
  for (const statement of program.body.filter(each => each.type === 'ImportDeclaration'))
    for (const { local } of statement.specifiers)
      importedFrom.set(local.name, join(dirname(path), statement.source.value))
  const statements = program.body.filter(({ type }) => type !== 'ImportDeclaration')
  return [...Map.groupBy(statements, functionOf)].map(([name, body]) => {
    const group: Group = { key: name === undefined ? path : `${path}#${name}`, titles: [], uses: [] }
    const visitor = new Visitor({
      CallExpression({ callee, arguments: [first] }) {
        const title = titleOf(first)
        if (title !== undefined && ['it', 'test'].includes(rootOf(callee) ?? '')) group.titles.push(title)
      },
      Identifier(node) {
        group.uses.push(`${importedFrom.get(node.name) ?? path}#${node.name}`)
      },
    })
    visitor.visit({ ...program, body })
    return group
  })
}

export interface Coverage {
  /** Of a stage, or of a test file. */
  name: string
  titles: readonly string[]
  /** The test files that run it. */
  files: readonly string[]
}

/** The tests of each stage and file that the test files among `sources` run. */
export function coverageOf(sources: readonly Source[]): Coverage[] {
  const groups = new Map(sources.flatMap(groupsOf).map(group => [group.key, group]))
  const filesOf = new Map<Group, Set<string>>()
  const add = (key: string, file: string) => {
    const group = groups.get(key)
    if (group === undefined || filesOf.get(group)?.has(file)) return
    filesOf.set(group, (filesOf.get(group) ?? new Set<string>()).add(file))
    for (const used of group.uses) add(used, file)
  }
  for (const { path } of sources) if (path.endsWith('.test.ts')) add(path, nameOf(path))
  return [...filesOf]
    .filter(([{ titles }]) => titles.length > 0)
    .map(([{ key, titles }, files]) => ({ name: key.split('#')[1] ?? nameOf(key), titles, files: [...files].sort() }))
    .sort((a, b) => a.name.localeCompare(b.name))
}

/** The coverage as a Markdown table. `always` are the files that `make test` runs; `runs` are oldest first. */
export function coverageTable(coverage: readonly Coverage[], runs: readonly Run[], always: readonly string[]): string {
  const withRun = (file: string) => {
    const last = runs.findLast(run => run.file === file)
    const recorded = last === undefined ? [] : [`${last.result} on ${last.date.slice(0, 10)} at ${last.commit}`]
    const notes = [...(always.includes(file) ? ['make test'] : []), ...recorded]
    return `\`${file}\` (${notes.join('; ') || 'no recorded run'})`
  }
  const cell = (lines: readonly string[]) => lines.join('<br>').replaceAll('|', '\\|')
  const rows = coverage.map(({ name, titles, files }) => {
    const containers = files.filter(file => file.startsWith('containers/'))
    const emulated = files.filter(file => !containers.includes(file))
    return `| \`${name}\` | ${cell(titles)} | ${cell(containers.map(withRun))} | ${cell(emulated.map(withRun))} |`
  })
  return [
    '| Stage or file | Tests | In containers | On hosts with their own kernels |',
    '|---|---|---|---|',
    ...rows,
  ].join('\n')
}
