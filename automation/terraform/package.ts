import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { build } from 'esbuild'
import { type Zippable, zipSync } from 'fflate'
import document from '../../mgmt/openapi.json' with { type: 'json' }
import { noticesOf, type PackageNotice } from '../../mgmt/scripts/notices.ts'
import product from '../../package.json' with { type: 'json' }
import { resourcesOf } from '../resources/derive.ts'

const SOURCE = 'limiquantix.internal/limiquantix/limiquantix'
const PROGRAM = 'terraform-provider-limiquantix'
const PLATFORMS = ['linux_amd64', 'linux_arm64', 'darwin_amd64', 'darwin_arm64']
const ROOT = join(import.meta.dirname, '../..')
const UNIX = 3

async function providerZip(): Promise<{ zip: Uint8Array; notices: PackageNotice[] }> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: [join(import.meta.dirname, 'main.ts')],
    banner: { js: '#!/usr/bin/env node' },
    define: { RESOURCES: JSON.stringify(resourcesOf(document)) },
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'cjs',
    minify: true,
    metafile: true,
    write: false,
  })
  const notices = noticesOf(ROOT, Object.keys(metafile.inputs))
  const licences = [
    readFileSync(join(ROOT, 'LICENSE'), 'utf8'),
    ...notices.map(({ name, text }) => `${name}\n\n${text}`),
  ]
  const file = (text: string, mode = 0o100644): Zippable[string] => [Buffer.from(text), { os: UNIX, attrs: mode << 16 }]
  const files = {
    [PROGRAM]: file(outputFiles[0]?.text ?? '', 0o100755),
    // Otherwise that of the user's project would decide how Node reads the program.
    'package.json': file('{"type":"commonjs"}\n'),
    LICENSES: file(licences.join('\n\n')),
  }
  return { zip: zipSync(files, { level: 9, mtime: new Date(2000, 0) }), notices }
}

/** Writes the provider in the layout of a network mirror. Returns the notices of the packages in it. */
export async function writeProviderMirror(directory: string): Promise<PackageNotice[]> {
  const { zip, notices } = await providerZip()
  const hash = createHash('sha256').update(zip).digest()
  // A lock file pins the checksum of a version, so builds between two releases must not share one.
  const ofBuild = [...product.version.split('.').slice(0, 2), hash.readUIntBE(0, 3)].join('.')
  const version = process.env.LQX_RELEASE ? product.version : ofBuild
  const archive = { url: `${PROGRAM}_${version}.zip`, hashes: [`zh:${hash.toString('hex')}`] }
  const archives = Object.fromEntries(PLATFORMS.map(platform => [platform, archive]))
  const target = join(directory, SOURCE)
  await rm(target, { recursive: true, force: true })
  await mkdir(target, { recursive: true })
  await writeFile(join(target, archive.url), zip)
  await writeFile(join(target, `${version}.json`), JSON.stringify({ archives }))
  await writeFile(join(target, 'index.json'), JSON.stringify({ versions: { [version]: {} } }))
  return notices
}
