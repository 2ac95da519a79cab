import { execFileSync } from 'node:child_process'
import { mkdir, readdir, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { buildLock } from '../../image/build-lock.ts'
import { inputsHash } from '../../image/inputs.ts'
import { inRepo } from '../lib/paths.ts'
import { PREVIOUS, type Release } from '../lib/releases.ts'

const BUILD_MS = 1_800_000

/** A release shares no lists and trees of packages: it has other sources, and would replace those of the work tree. */
async function shareTools(cache: string): Promise<void> {
  const own = process.env.LQX_CACHE_DIR ?? inRepo('build/cache')
  await mkdir(cache, { recursive: true })
  for (const name of await readdir(own))
    if (/^(mkosi|ckbcomp|guest-loader|boot-loader-|tools-)/.test(name))
      await symlink(join(own, name), join(cache, name))
}

/** Runs a script of a release in a clone, because the build takes its version from git. */
export async function build(release: Release, source: string, script = 'image/build.ts'): Promise<void> {
  const run = (cwd: string, program: string, ...args: string[]) =>
    execFileSync(program, args, {
      cwd,
      env: { ...process.env, LQX_CACHE_DIR: undefined },
      stdio: ['ignore', 'ignore', 'inherit'],
      timeout: BUILD_MS,
    })
  run(inRepo('.'), 'git', 'clone', '--quiet', '--shared', '--no-checkout', '.', source)
  run(source, 'git', 'checkout', '--quiet', '--detach', release)
  await symlink(inRepo('keys'), join(source, 'keys'))
  // Older releases use packages that the work tree has dropped.
  if (release === PREVIOUS) await symlink(inRepo('node_modules'), join(source, 'node_modules'))
  else run(source, 'scripts/packages.sh')
  await shareTools(join(source, 'build/cache'))
  run(source, process.execPath, script)
}

/**
 * The disk image of a release, built by its own scripts unless it is cached. It trusts the keys of the work tree, and so
 * accepts an update to the version under test. Returns its path.
 */
export async function releasedImage(release: Release): Promise<string> {
  await using _ = await buildLock(`image-${release}`)
  const output = inRepo(`build/cache/image-${release}`)
  const image = join(output, 'limiquantix.raw')
  const stamp = join(output, 'stamp')
  const source = inRepo(`build/source-${release}`)
  const keys = await inputsHash(inRepo('.'), ['keys/{update.pub,secure-boot.crt}'])
  if ((await readFile(stamp, 'utf8').catch(() => '')) === keys) return image
  for (const directory of [output, source]) await rm(directory, { recursive: true, force: true })
  await mkdir(output, { recursive: true })
  await build(release, source)
  await rename(join(source, 'build/image/limiquantix.raw'), image)
  await rm(source, { recursive: true })
  await writeFile(stamp, keys)
  return image
}
