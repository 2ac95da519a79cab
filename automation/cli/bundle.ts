import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import { deriveCommands } from '../commands/derive.ts'

export const LIBRARIES = ['@exodus/bytes', 'commander', 'fflate', 'ipaddr.js', 'ws']

/** What `built-in.ts` reads. `root` is the checkout. */
export function buildInfo(root: string) {
  const readJson = (path: string) => JSON.parse(readFileSync(join(root, path), 'utf8'))
  const specs = deriveCommands(readJson('mgmt/openapi.json'))
  const commands = specs.map(spec => [spec.words?.join(' ') ?? '', JSON.stringify(spec)])
  return { version: readJson('package.json').version, commands }
}

/** `lqx` as one script without dependencies, for Node.js 26 or later. */
export async function bundleLqx(root: string, modules = join(root, 'node_modules')): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [join(root, 'automation/cli/main.ts')],
    nodePaths: [modules],
    define: { LQX_BUILD: JSON.stringify(buildInfo(root)) },
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'cjs',
    // The executable of a host can only load Node's modules with `require`.
    supported: { 'dynamic-import': false },
    external: ['bufferutil', 'utf-8-validate'],
    minify: true,
    write: false,
  })
  const notices = LIBRARIES.map(name => `/* ${name}\n\n${readFileSync(join(modules, name, 'LICENSE'), 'utf8')}*/\n`)
  return [outputFiles[0]?.text, ...notices].join('\n')
}

export const SHEBANG = '#!/usr/bin/env node\n'

/** What npm installs, by name: the executable, and the program that it launches. */
export async function installedFiles(root: string, modules?: string): Promise<Record<string, string>> {
  const file = 'lqx-program.js'
  const program = `(function (require) {${await bundleLqx(root, modules)}\n})`
  const checksum = createHash('sha256').update(program).digest('hex')
  const { outputFiles } = await build({
    entryPoints: [join(root, 'automation/cli/launcher.ts')],
    define: { LQX_PROGRAM: JSON.stringify({ file, checksum }) },
    platform: 'node',
    target: 'node26',
    format: 'cjs',
    minify: true,
    write: false,
  })
  return { 'lqx.cjs': SHEBANG + outputFiles[0]?.text, [file]: program }
}
