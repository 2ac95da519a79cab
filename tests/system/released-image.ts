import { execFileSync } from 'node:child_process'
import { mkdir, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { buildLock } from '../../image/build-lock.ts'
import { inputsHash } from '../../image/inputs.ts'
import { inRepo } from '../lib/paths.ts'
import type { Release } from '../lib/releases.ts'

const BUILD_MS = 1_800_000

/** A clone, because the build takes its version from git. Inside the repository, where Node finds the packages. */
async function build(release: Release, source: string): Promise<void> {
  const run = (cwd: string, program: string, ...args: string[]) =>
    execFileSync(program, args, {
      cwd,
      env: { LQX_CACHE_DIR: inRepo('build/cache'), ...process.env },
      stdio: ['ignore', 'ignore', 'inherit'],
      timeout: BUILD_MS,
    })
  run(inRepo('.'), 'git', 'clone', '--quiet', '--shared', '--no-checkout', '.', source)
  run(source, 'git', 'checkout', '--quiet', '--detach', release)
  await symlink(inRepo('keys'), join(source, 'keys'))
  run(source, process.execPath, 'image/build.ts')
}

/**
 * The disk image of a release, built by its own scripts unless it exists. It trusts the keys of the work tree, and so
 * accepts an update to the version under test. Returns its path.
 */
export async function releasedImage(release: Release): Promise<string> {
  await using _ = await buildLock(`image-${release}`)
  const output = inRepo(`build/image-${release}`)
  const [image, stamp, source] = [join(output, 'limiquantix.raw'), join(output, 'stamp'), join(output, 'source')]
  const keys = await inputsHash(inRepo('.'), ['keys/{update.pub,secure-boot.crt}'])
  if ((await readFile(stamp, 'utf8').catch(() => '')) === keys) return image
  await rm(output, { recursive: true, force: true })
  await mkdir(output)
  await build(release, source)
  await rename(join(source, 'build/image/limiquantix.raw'), image)
  await rm(source, { recursive: true })
  await writeFile(stamp, keys)
  return image
}
