/** `make update-bundle`: a signed file that updates a host to the version of the built image (adr/0018). */
import { createHash } from 'node:crypto'
import { open, rename, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { Signer } from '../mgmt/src/core/lib/signatures.ts'
import { encodeHead, Manifest, PART_NAMES, type PartName } from '../mgmt/src/updates/host/bundle.format.ts'
import {
  type Extent,
  imageVersionOf,
  type Partition,
  partitionsOf,
  readExtent,
  SECTOR,
  wholeFile,
} from './disk-image.ts'
import { ensureExtension } from './extensions.ts'
import { IMAGE, ROOT } from './paths.ts'
import { program } from './qemu/program.ts'
import { updateSigner } from './signing.ts'

const extentOf = (path: string, { start, size }: Partition): Extent => ({
  path,
  start: start * SECTOR,
  bytes: size * SECTOR,
})

async function partOf(extents: readonly Extent[]): Promise<Manifest['parts'][PartName]> {
  const hash = createHash('sha256')
  for (const extent of extents) for await (const chunk of readExtent(extent)) hash.update(chunk)
  return { bytes: extents.reduce((sum, { bytes }) => sum + bytes, 0), sha256: hash.digest('hex') }
}

export interface BundleOptions {
  /** Disk image, and the kernel next to it. */
  image: string
  kernel: string
  /** System extension for this image; it is appended to the root file system, where earlier versions accept it. */
  extension?: string
  key: Signer
  output: string
}

/** Writes an update with the content of the image. Returns its version. */
export async function writeBundle({ image, kernel, extension, key, output }: BundleOptions): Promise<string> {
  const { esp, root, verity } = partitionsOf(await program('sfdisk', ['--json', image]))
  const extents: Record<PartName, Extent[]> = {
    verity: [extentOf(image, verity)],
    root: [extentOf(image, root), ...(extension === undefined ? [] : [await wholeFile(extension)])],
    kernel: [await wholeFile(kernel)],
  }
  const manifest = Manifest.parse({
    product: 'limiquantix',
    version: await imageVersionOf(image, esp),
    architecture: 'x86-64',
    rootHash: `${root.uuid}${verity.uuid}`.replaceAll('-', ''),
    parts: {
      verity: await partOf(extents.verity),
      root: await partOf(extents.root),
      kernel: await partOf(extents.kernel),
    },
  })
  const fresh = `${output}.${process.pid}.new`
  try {
    {
      await using file = await open(fresh, 'w')
      await file.write(encodeHead(manifest, key))
      for (const extent of PART_NAMES.flatMap(name => extents[name])) {
        for await (const chunk of readExtent(extent)) await file.write(chunk as Buffer)
      }
      await file.sync()
    }
    await rename(fresh, output)
  } finally {
    await rm(fresh, { force: true })
  }
  return manifest.version
}

if (import.meta.main) {
  try {
    const extension = await ensureExtension()
    const output = join(ROOT, 'build/limiquantix.lqxupdate')
    const kernel = join(ROOT, 'build/image/limiquantix.efi')
    const version = await writeBundle({ image: IMAGE, kernel, extension, key: updateSigner(), output })
    const named = join(ROOT, `build/limiquantix-${version}.lqxupdate`)
    await rename(output, named)
    console.log(`==> update to ${version}: ${Math.round((await stat(named)).size / 1e6)} MB in ${named}`)
  } catch (error) {
    console.error(`limiquantix: ${error instanceof Error ? error.message : String(error)}`)
    process.exitCode = 1
  }
}
