/**
 * `make extensions`: programs that only some hosts use, as signed system extensions for the built image (adr/0035).
 * ISO and updates contain them; a host that was installed over the network gets them by upload.
 */
import { existsSync } from 'node:fs'
import { mkdir, readFile, rename, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { encodeExtensionHead } from '../mgmt/src/host/extensions/extension-file.schema.ts'
import { ensureImage, QUICK } from './build.ts'
import { buildLock } from './build-lock.ts'
import { appendTo, imageVersionOf, partitionsOf, SECTOR, sha256, wholeFile } from './disk-image.ts'
import { inputsHash } from './inputs.ts'
import { IMAGE, IMAGE_STAMP, ROOT } from './paths.ts'
import { program } from './qemu/program.ts'
import { updateSigner } from './signing.ts'

const NAME = 'ceph'
const OUTPUT = join(ROOT, 'build/extensions')
const BUILD_MS = 1_800_000
const INPUTS = [`image/extensions/${NAME}/**`, 'image/extensions.ts', 'scripts/extension.sh']

/** Builds the disk image of the extension for the image as it is, unless that is cached. Returns its path. */
export async function buildExtensionImage(): Promise<string> {
  const { root } = partitionsOf(await program('sfdisk', ['--json', IMAGE]))
  return (await program(join(ROOT, 'scripts/extension.sh'), [NAME, String(root.start * SECTOR)], BUILD_MS)).trim()
}

/** Builds the image, and the extension for it, if they are out of date. Returns the extension's path. */
export async function ensureExtension(): Promise<string> {
  if (!QUICK) await ensureImage()
  await using _ = await buildLock('extensions')
  const { esp } = partitionsOf(await program('sfdisk', ['--json', IMAGE]))
  const version = await imageVersionOf(IMAGE, esp)
  const output = join(ROOT, `build/limiquantix-${NAME}-${version}.lqxextension`)
  const stamp = join(OUTPUT, `${NAME}.stamp`)
  const hash = `${await readFile(IMAGE_STAMP, 'utf8')} ${await inputsHash(ROOT, INPUTS)}`
  if (existsSync(output) && (await readFile(stamp, 'utf8').catch(() => '')) === hash) {
    console.log('==> the extension is up to date')
    return output
  }
  console.log(`==> building the extension ${NAME} (progress in build/extensions/${NAME}.log)`)
  const image = await buildExtensionImage()
  const { size: bytes } = await stat(image)
  const head = encodeExtensionHead({ name: NAME, version, bytes, sha256: await sha256(image) }, updateSigner())
  await writeFile(`${output}.new`, head)
  await appendTo(`${output}.new`, [await wholeFile(image)])
  await rename(`${output}.new`, output)
  await mkdir(OUTPUT, { recursive: true })
  await writeFile(stamp, hash)
  console.log(`==> extension: ${Math.round(bytes / 1e6)} MB in ${output}`)
  return output
}

if (import.meta.main) {
  try {
    await ensureExtension()
  } catch (error) {
    console.error(`limiquantix: ${error instanceof Error ? error.message : String(error)}`)
    process.exitCode = 1
  }
}
