import { exec } from '../exec.ts'

/** The files below a directory and on its file system, by their relative paths, with the space that they take. */
export async function filesBelow(root: string): Promise<{ path: string; bytes: number }[]> {
  const { stdout } = await exec('find', [root, '-xdev', '-ignore_readdir_race', '-type', 'f', '-printf', '%k %P\\0'])
  return Array.from(stdout.matchAll(/(\d+) ([^\0]*)/g), ([, kib, path = '']) => ({ path, bytes: Number(kib) * 1024 }))
}
