/**
 * `make image`: packs the service and the UI and builds the disk image, unless none of its sources has changed since
 * the last time.
 */
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { FeedUrl } from '../mgmt/src/updates/feed/feed.schema.ts'
import { buildLock } from './build-lock.ts'
import { inputsHash } from './inputs.ts'
import { makeKeymaps } from './keymaps.ts'
import { ensureKeys } from './keys.ts'
import { IMAGE, IMAGE_STAMP, ROOT } from './paths.ts'
import { requireKeys } from './signing.ts'

/** Tests run with NODE_ENV=test, with which Vite would include React's slow development build. */
const environment = () => ({ ...process.env, NODE_ENV: 'production' })

/** For work on the product: no image is built. In containers, service, UI and `rootfs-overlay/` lie over the last one. */
export const QUICK = process.env.QUICK === '1'

/** Runs a step of the build; its output goes to the terminal. */
function step(file: string, args: readonly string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn(file, [...args], { cwd: ROOT, env: environment(), stdio: ['ignore', 'inherit', 'inherit'] })
    child.on('error', reject)
    child.on('close', code =>
      code === 0 ? resolve() : reject(new Error(`${[file, ...args].join(' ')} failed, see above`)),
    )
  })
}

/** Builds the image if it is out of date. Returns whether it was built. */
export async function ensureImage(): Promise<boolean> {
  await using _ = await buildLock('image')
  if (await ensureKeys()) console.log('==> created signing keys in keys/; keep them, see make keys')
  const { FEED_URL, LQX_RELEASE } = process.env
  if (FEED_URL && !FeedUrl.safeParse(FEED_URL).success)
    throw new Error(`FEED_URL must be an HTTP or HTTPS URL without a user name, not "${FEED_URL}"`)
  const hash = [await inputsHash(ROOT), FEED_URL, LQX_RELEASE].filter(Boolean).join(' ')
  const stamp = await readFile(IMAGE_STAMP, 'utf8').catch(() => '')
  if (stamp === hash && existsSync(IMAGE)) {
    console.log('==> the image is up to date')
    return false
  }
  requireKeys()
  console.log('==> packing the service')
  await step('npm', ['run', '--silent', 'build:service'])
  console.log('==> packing the UI')
  await step('npm', ['run', '--silent', 'build:ui'])
  await makeKeymaps()
  await step(join(ROOT, 'scripts/image.sh'), [])
  await writeFile(IMAGE_STAMP, hash)
  return true
}

if (import.meta.main) {
  try {
    await ensureImage()
  } catch (error) {
    console.error(`limiquantix: ${error instanceof Error ? error.message : String(error)}`)
    process.exitCode = 1
  }
}
