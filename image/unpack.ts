import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { partitionsOf, SECTOR } from './disk-image.ts'
import { IMAGE, ROOT } from './paths.ts'

/** The directory with the tools that built the image. */
export const toolsTree = () => execFileSync(join(ROOT, 'scripts/tools-tree.sh'), { encoding: 'utf8' }).trim()

/** Unpacks a file system with the tools that built the image: this computer's may not know its compression. */
export function unpack(image: string, offset: number, root: string): void {
  const from = ['--overwrite', '--preserve', `--offset=${offset}`, image]
  execFileSync(join(ROOT, 'scripts/tool.sh'), ['/usr/bin/fsck.erofs', `--extract=${root}`, ...from], { stdio: 'pipe' })
}

/** Unpacks the root file system of the built image. */
export function unpackImage(root: string): void {
  const { root: partition } = partitionsOf(execFileSync('sfdisk', ['--json', IMAGE], { encoding: 'utf8' }))
  unpack(IMAGE, partition.start * SECTOR, root)
}
