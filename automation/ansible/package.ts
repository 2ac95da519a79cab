import { createHash } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { stringify } from 'yaml'
import document from '../../mgmt/openapi.json' with { type: 'json' }
import { TAR_END_BYTES, tarHeader, tarPadding } from '../../mgmt/src/storage/content/tar.write.rules.ts'
import product from '../../package.json' with { type: 'json' }
import { resourcesOf } from '../resources/derive.ts'
import { generatedModules } from './modules.ts'

export const COLLECTION_FILE = 'limiquantix-core.tar.gz'
const SOURCES = join(import.meta.dirname, 'collection')

type File = [path: string, text: string]

function collectionFiles(): File[] {
  const written = globSync('**/*.{py,yml,md}', { cwd: SOURCES }).sort()
  const files = [
    ...written.map((path): File => [path, readFileSync(join(SOURCES, path), 'utf8')]),
    ...generatedModules(resourcesOf(document)).map(([name, text]): File => [`plugins/modules/${name}.py`, text]),
  ]
  const all = files.flatMap(([path]) => (path.startsWith('plugins/modules/') ? basename(path, '.py') : []))
  return [...files, ['meta/runtime.yml', stringify({ requires_ansible: '>=2.14.0', action_groups: { all } })]]
}

const entryOf = ([name, text]: File) => ({
  name,
  ftype: 'file',
  chksum_type: 'sha256',
  chksum_sha256: createHash('sha256').update(text).digest('hex'),
  format: 1,
})

/** Writes what `ansible-galaxy collection build` would, so that building the image needs no Ansible. */
export async function writeCollection(directory: string): Promise<void> {
  const files = collectionFiles()
  const index: File = ['FILES.json', JSON.stringify({ files: files.map(entryOf), format: 1 })]
  const info = {
    namespace: 'limiquantix',
    name: 'core',
    version: product.version,
    description: 'Modules and an inventory for LimiQuantix',
    authors: ['LimiQuantix'],
    license: [product.license],
    readme: 'README.md',
    dependencies: {},
  }
  const manifest: File = [
    'MANIFEST.json',
    JSON.stringify({ collection_info: info, file_manifest_file: entryOf(index), format: 1 }),
  ]
  const blocks = [manifest, index, ...files].flatMap(([path, text]) => {
    const bytes = Buffer.from(text)
    return [tarHeader(path, bytes.length), bytes, Buffer.alloc(tarPadding(bytes.length))]
  })
  await mkdir(directory, { recursive: true })
  await writeFile(join(directory, COLLECTION_FILE), gzipSync(Buffer.concat([...blocks, Buffer.alloc(TAR_END_BYTES)])))
}
