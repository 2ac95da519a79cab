import { createHash } from 'node:crypto'
import { glob, readFile, readlink, stat } from 'node:fs/promises'
import { join } from 'node:path'

/** All sources of the image. Tests are not included, so changing one does not build an image. */
const INPUTS = [
  'package.json',
  'package-lock.json',
  'tsconfig*.json',
  '{mgmt,ui}/package.json',
  'mgmt/{src,scripts}/**',
  'mgmt/openapi.json',
  'docs/*.md',
  'docs/images/*',
  'automation/**',
  'installer/**',
  'pxe/**',
  'ui/*',
  'ui/{src,public}/**',
  'image/backports.pref',
  'image/mkosi*',
  'image/mkosi.*/**',
  'image/{guest-firmware,notices,tools}/*',
  'LICENSE',
  'image/{addon,kernel-arguments,keymaps}.ts',
  'kernel-config/*',
  'rootfs-overlay/**',
  'keys/{*.pub,secure-boot.crt}',
  'scripts/{apt-sources,boot-loader,ckbcomp,guest-loader,image,lib,mkosi,tools-tree,trixie}.sh',
]

/** Tests, and the state of the type checker, which `make test` writes while the image is built. */
const isNoSource = (path: string) =>
  /\.((test|contract)\.tsx?|tsbuildinfo)$/.test(path) || path.includes('node_modules/')

/** A hash over names, modes and contents of all sources below `root`, by default those of the image. */
export async function inputsHash(root: string, inputs: readonly string[] = INPUTS): Promise<string> {
  const hash = createHash('sha256')
  const paths = new Set<string>()
  for await (const entry of glob(inputs, { cwd: root, withFileTypes: true })) {
    if (entry.isDirectory()) continue
    const path = join(entry.parentPath, entry.name)
    if (!isNoSource(path)) paths.add(path)
  }
  for (const path of [...paths].sort()) {
    const name = path.slice(root.length)
    const target = await readlink(path).catch(() => undefined)
    if (target !== undefined) {
      hash.update(`${name} -> ${target}\0`)
      continue
    }
    const executable = ((await stat(path)).mode & 0o100) !== 0
    hash.update(`${name} ${executable}\0`).update(await readFile(path))
  }
  return hash.digest('hex')
}
