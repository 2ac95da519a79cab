import { execFileSync } from 'node:child_process'
import { createHash, type KeyObject } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { buildLock } from '../../image/build-lock.ts'
import { appendTo, imageVersionOf, partitionsOf, readExtent, wholeFile } from '../../image/disk-image.ts'
import { ensureExtension } from '../../image/extensions.ts'
import { inputsHash } from '../../image/inputs.ts'
import { IMAGE, IMAGE_UKI } from '../../image/paths.ts'
import { program } from '../../image/qemu/program.ts'
import { updateSigner } from '../../image/signing.ts'
import { writeBundle } from '../../image/update-bundle.ts'
import { encodeExtensionHead, HEAD_BYTES } from '../../mgmt/src/host/extensions/extension-file.schema.ts'
import { testBundle } from '../../mgmt/src/testing/update-bundle.ts'
import type { Manifest } from '../../mgmt/src/updates/host/bundle.format.ts'
import { inRepo } from '../lib/paths.ts'

/** Images of other versions, built from the same parts as the one under test, and updates to them. */

export const GOOD = '9.1.0.1.good'
export const UNHEALTHY = '9.2.0.1.unhealthy'

const BUILD_MS = 900_000

/** Builds an image of this version unless it exists; `words` are added to the kernel's command line. */
async function image(name: string, version: string, words: string[]): Promise<{ image: string; kernel: string }> {
  const output = inRepo(`build/image-${name}`)
  await using _ = await buildLock(`image-${name}`)
  const stamp = join(output, 'stamp')
  const hash = createHash('sha256')
    .update(await inputsHash(inRepo('.')))
    .update(`${version} ${words.join(' ')}`)
    .digest('hex')
  if (!existsSync(stamp) || (await readFile(stamp, 'utf8')) !== hash) {
    execFileSync(
      inRepo('scripts/image.sh'),
      // The package lists are those of the image under test.
      ['--cache-only=metadata', ...words.map(word => `--kernel-command-line=${word}`)],
      {
        env: { ...process.env, IMAGE_VERSION: version, IMAGE_OUTPUT: output },
        stdio: ['ignore', 'ignore', 'inherit'],
        timeout: BUILD_MS,
      },
    )
    await writeFile(stamp, hash)
  }
  return { image: join(output, 'limiquantix.raw'), kernel: join(output, 'limiquantix.efi') }
}

/** Paths. */
export interface Bundles {
  /** To a version that works. */
  good: string
  /** To one whose management service never starts. */
  unhealthy: string
}

/** A small update without real content, for checks that refuse it before its parts are read. */
export async function smallBundle(change: Partial<Manifest>, key?: KeyObject): Promise<Buffer> {
  return testBundle(GOOD, change, key ?? updateSigner())
}

async function bundle(
  name: string,
  options: Omit<Parameters<typeof writeBundle>[0], 'output' | 'key'>,
): Promise<string> {
  // Another lane of the rotation may be reading its own.
  const output = inRepo(`build/${name}${process.env.TEST_LANE ?? ''}.lqxupdate`)
  await writeBundle({ ...options, key: updateSigner(), output })
  return output
}

/** An update to a version that works: its path. */
export async function makeGoodBundle(): Promise<string> {
  return await bundle('good', await image('good', GOOD, []))
}

/**
 * An update to a version that works, with the Ceph programs of the version under test: both images are made of the same
 * packages, so only the head of the extension differs.
 */
export async function makeBundleWithCeph(): Promise<string> {
  const built = await wholeFile(await ensureExtension())
  const content = { ...built, start: HEAD_BYTES, bytes: built.bytes - HEAD_BYTES }
  const extension = inRepo(`build/limiquantix-ceph-${GOOD}.lqxextension`)
  const hash = createHash('sha256')
  for await (const chunk of readExtent(content)) hash.update(chunk)
  const head = { name: 'ceph', version: GOOD, bytes: content.bytes, sha256: hash.digest('hex') } as const
  await writeFile(extension, encodeExtensionHead(head, updateSigner()))
  await appendTo(extension, [content])
  return await bundle('with-ceph', { ...(await image('good', GOOD, [])), extension })
}

/** An update to the version under test, which is older than the others. */
export async function makeShippedBundle(): Promise<string> {
  return await bundle('shipped', { image: IMAGE, kernel: IMAGE_UKI })
}

/** The version of the image under test. */
export const builtVersion = async (): Promise<string> =>
  await imageVersionOf(IMAGE, partitionsOf(await program('sfdisk', ['--json', IMAGE])).esp)

/** The same as `make update-bundle` creates it, with the extension. */
export async function makeCompleteBundle(): Promise<string> {
  return await bundle('complete', { extension: await ensureExtension(), image: IMAGE, kernel: IMAGE_UKI })
}

export async function makeBundles(): Promise<Bundles> {
  const good = await makeGoodBundle()
  const unhealthy = await image('unhealthy', UNHEALTHY, ['systemd.mask=limiquantixd.service'])
  return { good, unhealthy: await bundle('unhealthy', unhealthy) }
}
