import { execFileSync, spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { ensureImage, QUICK } from '../build.ts'
import { buildLock } from '../build-lock.ts'
import { inputsHash } from '../inputs.ts'
import { IMAGE_STAMP, IMAGE_UKI, ROOT } from '../paths.ts'
import { unpackImage } from '../unpack.ts'

/** The root file system of hosts in containers. */

const UNPACKED = join(ROOT, 'build/image/root')
const SOURCES = join(ROOT, 'build/containers')
const [SERVICE, UI] = [join(SOURCES, 'service'), join(SOURCES, 'ui')]
/** The files that stand-ins need. They are fetched beforehand, because the lab of a test has no way out. */
const EXTRAS = join(SOURCES, 'extras')

/** The sources as they are now, in place of those in the image. */
export const QUICK_LAYERS = QUICK ? [SERVICE, UI, join(ROOT, 'rootfs-overlay')] : []
/** Directories that are laid over each other, the topmost first. */
export const LAYERS = [EXTRAS, ...QUICK_LAYERS, UNPACKED]

/** What `refresh` has made a directory from; undefined for any other directory. */
const stampOf = (directory: string) =>
  existsSync(`${directory}.stamp`) ? readFileSync(`${directory}.stamp`, 'utf8') : undefined

/** Has `make` fill a directory, unless that was made from the same `sources`. */
export function refresh(directory: string, sources: string, make: (into: string) => void): void {
  const [stamp, next] = [`${directory}.stamp`, `${directory}.new`]
  if (stampOf(directory) === sources) return
  for (const path of [stamp, next, directory]) rmSync(path, { recursive: true, force: true })
  mkdirSync(next, { recursive: true })
  make(next)
  renameSync(next, directory)
  writeFileSync(stamp, sources)
}

const pack = (script: string) =>
  execFileSync('npm', ['run', '--silent', script], { cwd: ROOT, env: { ...process.env, NODE_ENV: 'production' } })

export async function packSources(): Promise<void> {
  refresh(
    SERVICE,
    await inputsHash(ROOT, [
      'mgmt/{src,scripts}/**',
      'mgmt/openapi.json',
      'automation/{cli,client,commands}/**',
      'installer/**',
      'pxe/**',
    ]),
    into => {
      pack('build:service')
      mkdirSync(join(into, 'usr/lib/limiquantix'), { recursive: true })
      copyFileSync(join(ROOT, 'build/service/limiquantixd'), join(into, 'usr/lib/limiquantix/limiquantixd'))
    },
  )
  refresh(UI, await inputsHash(ROOT, ['ui/*', 'ui/{src,public}/**', 'automation/**']), into => {
    pack('build:ui')
    mkdirSync(join(into, 'usr/share/limiquantix'), { recursive: true })
    execFileSync('cp', ['-R', join(ROOT, 'build/ui'), join(into, 'usr/share/limiquantix/ui')])
  })
}

async function refreshLayers(): Promise<void> {
  if (QUICK) await packSources()
  refresh(UNPACKED, readFileSync(IMAGE_STAMP, 'utf8'), unpackImage)
  refresh(EXTRAS, readFileSync(IMAGE_STAMP, 'utf8'), into => {
    const wireguardGo = execFileSync(join(ROOT, 'scripts/wireguard-go.sh'), { encoding: 'utf8' }).trim()
    mkdirSync(join(into, 'lab'))
    copyFileSync(wireguardGo, join(into, 'lab/wireguard-go'))
    copyFileSync(IMAGE_UKI, join(into, 'lab/limiquantix.efi'))
  })
}

/** Builds the image, and fills `LAYERS` from it. */
export async function prepareRoot(): Promise<void> {
  await using _ = await buildLock('containers')
  if (!QUICK) await ensureImage()
  else if (!existsSync(IMAGE_STAMP)) throw new Error('QUICK=1 needs an image to begin with; run make image')
  await refreshLayers()
}

/**
 * Fills `LAYERS` from the built image, and copies them for hosts that keep running while later builds replace them.
 * `isNewImage` is true when an earlier copy was of another image.
 */
export async function copyRoot(directory: string): Promise<{ layers: string[]; isNewImage: boolean }> {
  await using _ = await buildLock('containers')
  await refreshLayers()
  const copyOf = (layer: string) => join(directory, basename(layer))
  const earlier = stampOf(copyOf(UNPACKED))
  for (const layer of LAYERS) {
    const stamp = stampOf(layer)
    refresh(copyOf(layer), stamp ?? String(Date.now()), into => {
      const copy = ['--archive', '--no-target-directory', layer, into]
      // Builds replace files, whereas an editor may change one of rootfs-overlay/ in place. Links need one file system.
      const isLinked = stamp !== undefined && spawnSync('cp', ['--link', ...copy]).status === 0
      if (!isLinked) execFileSync('cp', ['--remove-destination', ...copy])
    })
  }
  return { layers: LAYERS.map(copyOf), isNewImage: earlier !== undefined && earlier !== stampOf(UNPACKED) }
}
