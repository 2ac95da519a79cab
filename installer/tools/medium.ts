import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { mounted } from '../../mgmt/src/system/disks/mount.ts'
import { exec } from '../../mgmt/src/system/exec.ts'
import { imageVersion } from '../../mgmt/src/system/machine/os-release.ts'
import type { ImageFacts } from '../facts.ts'
import { commandLineWords, espOnSameMedium, type Source, sourceOf } from '../medium.ts'

/** The source of an installation: a CD, a USB drive, or memory after a network boot. */
export interface Medium {
  facts: ImageFacts
  root: string
  verity: string
  /** Provides the path of the kernel image until `use` has ended. */
  withKernel<T>(use: (path: string) => Promise<T>): Promise<T>
}

const sizeOf = async (device: string): Promise<number> =>
  Number((await exec('blockdev', ['--getsize64', device])).stdout)

async function kernelOf({ kernel, root }: Source): Promise<Medium['withKernel']> {
  if ('file' in kernel) return use => use(kernel.file)
  const { stdout } = await exec('lsblk', ['--json', '--list', '--paths', '--output', 'PATH,PKNAME,PARTUUID,PARTTYPE'])
  const esp = espOnSameMedium(stdout, root)
  return use => mounted(esp, { type: 'vfat', readOnly: true }, dir => use(join(dir, kernel.onMedium)))
}

/** The medium that this system was booted from. Rejects when there is none. */
export async function readMedium(): Promise<Medium> {
  const source = sourceOf(commandLineWords(await readFile('/proc/cmdline', 'utf8')))
  if (source === undefined) {
    throw new Error('this system was not started from an installation medium; boot the ISO, or over the network')
  }
  const { rootHash, root, verity } = source
  const withKernel = await kernelOf(source)
  const kernel = await withKernel(path => stat(path))
  const version = await imageVersion()
  if (version === undefined) throw new Error('this medium has no version information')
  const [rootBytes, verityBytes] = [await sizeOf(root), await sizeOf(verity)]
  const facts = { version, rootHash, espBytes: kernel.size, rootBytes, verityBytes, sectorBytes: [512] }
  return { facts, root, verity, withKernel }
}
