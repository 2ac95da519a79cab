/**
 * Builds `lqx` when npm installs it from a git URL. The clone has no packages; only those that `lqx` needs are
 * installed, as the lock file has them.
 */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, realpathSync, unlinkSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, join } from 'node:path'

const root = realpathSync('.')
const tools = join(root, 'build/lqx-tools')
const { name, devDependencies } = JSON.parse(readFileSync('package.json', 'utf8'))

function installTools() {
  const dependencies = Object.fromEntries(
    ['@exodus/bytes', 'commander', 'esbuild', 'fflate', 'ipaddr.js', 'ws'].map(each => [each, devDependencies[each]]),
  )
  mkdirSync(tools, { recursive: true })
  writeFileSync(join(tools, 'package.json'), JSON.stringify({ dependencies }))
  const locked = Object.entries(JSON.parse(readFileSync('package-lock.json', 'utf8')).packages)
  const packages = Object.fromEntries(
    locked.filter(([path]) =>
      /^node_modules\/(@exodus\/bytes|commander|fflate|ipaddr\.js|ws|esbuild|@esbuild\/.+)$/.test(path),
    ),
  )
  writeFileSync(join(tools, 'package-lock.json'), JSON.stringify({ lockfileVersion: 3, packages }))
  const flags = ['--global=false', '--location=project', '--ignore-scripts', '--no-audit', '--prefer-offline']
  execFileSync(process.execPath, [String(process.env.npm_execpath), 'install', '--prefix', tools, ...flags], {
    cwd: tools,
    stdio: 'inherit',
  })
}

async function build() {
  const outfile = join(tools, 'bundle.cjs')
  const load = createRequire(outfile)
  await load('esbuild').build({
    entryPoints: ['automation/cli/bundle.ts'],
    outfile,
    bundle: true,
    platform: 'node',
    packages: 'external',
  })
  const files = await load(outfile).installedFiles(root, join(tools, 'node_modules'))
  for (const file of Object.keys(files)) writeFileSync(join('build', file), files[file], { mode: 0o755 })
}

/**
 * npm passes `--global` on to the `npm install` that it runs in its temporary clone. That replaces the empty
 * installation directory with a link to the clone, which is deleted afterwards, and `lqx` with it.
 */
function restoreTarget() {
  const target = join(
    process.env.npm_config_global_prefix ?? '',
    process.platform === 'win32' ? '' : 'lib',
    'node_modules',
    name,
  )
  if (!basename(root).startsWith('git-clone') || !existsSync(target) || realpathSync(target) !== root) return
  unlinkSync(target)
  mkdirSync(target)
}

// That inner installation runs this script too.
if (!process.env._PACOTE_NO_PREPARE_) {
  installTools()
  await build()
  restoreTarget()
}
