import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ensureImage } from '../../../image/build.ts'
import { buildLock } from '../../../image/build-lock.ts'
import { inputsHash } from '../../../image/inputs.ts'
import { IMAGE_STAMP, ROOT } from '../../../image/paths.ts'
import { unpackImage } from '../../lib/image-root.ts'
import { inRepo } from '../../lib/paths.ts'

/** The root file system of hosts in containers. */

/** For work on the product: no image is built. Service, UI and `rootfs-overlay/` lie over the image that there is. */
const QUICK = process.env.QUICK === '1'

const UNPACKED = inRepo('build/image/root')
const SOURCES = inRepo('build/containers')
const [SERVICE, UI] = [join(SOURCES, 'service'), join(SOURCES, 'ui')]

/** Directories that are laid over each other, the topmost first. */
export const LAYERS = QUICK ? [SERVICE, UI, inRepo('rootfs-overlay'), UNPACKED] : [UNPACKED]

/** For a stand-in. It is fetched beforehand, because a lab has no way out. */
const WIREGUARD_GO = join(SOURCES, 'wireguard-go')

/** Has `make` fill a directory, unless that was made from the same `sources`. */
function refresh(directory: string, sources: string, make: (into: string) => void): void {
  const [stamp, next] = [`${directory}.stamp`, `${directory}.new`]
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === sources) return
  for (const path of [stamp, next, directory]) rmSync(path, { recursive: true, force: true })
  mkdirSync(next, { recursive: true })
  make(next)
  renameSync(next, directory)
  writeFileSync(stamp, sources)
}

const pack = (script: string) =>
  execFileSync('npm', ['run', '--silent', script], { cwd: ROOT, env: { ...process.env, NODE_ENV: 'production' } })

async function packSources(): Promise<void> {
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
      copyFileSync(inRepo('build/service/limiquantixd'), join(into, 'usr/lib/limiquantix/limiquantixd'))
    },
  )
  refresh(UI, await inputsHash(ROOT, ['ui/*', 'ui/{src,public}/**', 'automation/**']), into => {
    pack('build:ui')
    mkdirSync(join(into, 'usr/share/limiquantix'), { recursive: true })
    execFileSync('cp', ['-R', inRepo('build/ui'), join(into, 'usr/share/limiquantix/ui')])
  })
}

export async function prepareRoot(): Promise<void> {
  await using _ = await buildLock('containers')
  if (QUICK && existsSync(IMAGE_STAMP)) await packSources()
  else if (QUICK) throw new Error('QUICK=1 needs an image to begin with; run make image')
  else await ensureImage()
  refresh(UNPACKED, readFileSync(IMAGE_STAMP, 'utf8'), unpackImage)
  refresh(WIREGUARD_GO, readFileSync(IMAGE_STAMP, 'utf8'), into =>
    copyFileSync(
      execFileSync(inRepo('scripts/wireguard-go.sh'), { encoding: 'utf8' }).trim(),
      join(into, 'wireguard-go'),
    ),
  )
}
