import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { build } from 'esbuild'
import { compressedDocument, escapeToAscii } from '../../mgmt/scripts/bundling.ts'
import { inRepo } from './paths.ts'
import { extractRelease, type Release } from './releases.ts'

/** Inside the repository, where Node and esbuild find the packages. */
const DIRECTORY = inRepo('build/services')

/**
 * Bundles the service into one script, as the image does. It starts in a fraction of the time that Node needs to load
 * the sources one by one.
 */
async function bundle(name: string, sourcesIn: (scratch: string) => string): Promise<string> {
  await mkdir(DIRECTORY, { recursive: true })
  const scratch = await mkdtemp(join(DIRECTORY, 'scratch-'))
  try {
    const outfile = join(scratch, 'service.cjs')
    await build({
      entryPoints: [join(sourcesIn(scratch), 'mgmt/src/main.ts')],
      outfile,
      bundle: true,
      platform: 'node',
      format: 'cjs',
      external: ['better-sqlite3', '@zxcvbn-ts/*'],
      plugins: [compressedDocument],
      logLevel: 'error',
    })
    await escapeToAscii(outfile)
    // Renamed, because another test may be starting it.
    await rename(outfile, scriptOf(name))
    return scriptOf(name)
  } finally {
    await rm(scratch, { recursive: true })
  }
}

const scriptOf = (name: string) => join(DIRECTORY, `${name}.cjs`)

let current: Promise<string> | undefined

/** The service of the work tree. A global setup passes its bundle on in `SERVICE_BUNDLE`. */
export async function currentService(): Promise<string> {
  if (process.env.SERVICE_BUNDLE !== undefined) return process.env.SERVICE_BUNDLE
  current ??= bundle('current', () => inRepo('.'))
  return await current
}

/**
 * The service of a release, from git's history, with the packages of the work tree. `@fastify/swagger` is only
 * installed for this.
 */
export async function releasedService(release: Release): Promise<string> {
  if (existsSync(scriptOf(release))) return scriptOf(release)
  return await bundle(release, scratch => {
    extractRelease(release, ['mgmt/src', 'mgmt/package.json', 'mgmt/openapi.json', 'installer', 'pxe'], scratch)
    return scratch
  })
}
