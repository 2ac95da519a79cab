import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { TAR_END_BYTES, tarHeader, tarPadding } from '../../mgmt/src/storage/content/tar.write.rules.ts'
import product from '../../package.json' with { type: 'json' }
import { installedFiles } from './bundle.ts'

const ROOT = join(import.meta.dirname, '../..')

/** Writes `lqx.tgz`. It has the name of the repository's package, so that either installation replaces the other. */
export async function writeLqxPackage(directory: string): Promise<string> {
  const { name, version, license, engines } = product
  const manifest = {
    name,
    version,
    license,
    engines,
    description: 'The command line of LimiQuantix',
    bin: { lqx: 'lqx.cjs' },
  }
  const files = {
    'package.json': JSON.stringify(manifest, undefined, 2),
    ...(await installedFiles(ROOT)),
    LICENSE: await readFile(join(ROOT, 'LICENSE'), 'utf8'),
  }
  const blocks = Object.entries(files).flatMap(([path, text]) => {
    const bytes = Buffer.from(text)
    return [tarHeader(`package/${path}`, bytes.length), bytes, Buffer.alloc(tarPadding(bytes.length))]
  })
  const path = join(directory, 'lqx.tgz')
  await mkdir(directory, { recursive: true })
  await writeFile(path, gzipSync(Buffer.concat([...blocks, Buffer.alloc(TAR_END_BYTES)])))
  return path
}
