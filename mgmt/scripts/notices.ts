import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'

/** The licences of the npm packages in a bundle, for Help and for the SBOM. */

export interface PackageNotice {
  name: string
  version: string
  /** An SPDX expression, as the package declares it. */
  licence: string
  text: string
}

/** Some packages keep further licences in a folder, and those of code that they include beside that code. */
const LICENCE_FILES = '{.,docs,vendor/*}/{LICEN[CS]E,[Ll]icen[cs]e,COPYING,NOTICE,AUTHORS}*'
const PACKAGE_DIRECTORY = /^.*node_modules\/(@[^/]+\/)?[^/]+/
/** The licence file of Node.js also covers npm, which is not in the executable. */
const SECTION_OF_NPM = /^- npm, located at [\s\S]*?(?=^- )/m

interface Manifest {
  name: string
  version: string
  license?: string
  licenses?: { type: string }[]
  author?: string | { name: string }
}

/** For a package without a licence file: the section of its README, or else what its manifest declares. */
function declaredText(directory: string, { author }: Manifest, licence: string): string {
  const [readme] = globSync('{README,[Rr]eadme}*', { cwd: directory })
  const text = readme === undefined ? '' : readFileSync(join(directory, readme), 'utf8')
  const section = /^#* *licen[cs]e\s*$[\s\S]*/im.exec(text)?.[0]
  if (section !== undefined && /copyright/i.test(section)) return section
  const holder = typeof author === 'string' ? author : author?.name
  return `This package by ${holder ?? 'its authors'} declares the licence ${licence}, and has no licence file.\n`
}

function noticeOf(directory: string): PackageNotice {
  const manifest: Manifest = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'))
  const { name, version } = manifest
  const licence = manifest.license ?? manifest.licenses?.map(({ type }) => type).join(' OR ')
  if (licence === undefined) throw new Error(`the package ${name} declares no licence, so it cannot be bundled`)
  const texts = globSync(LICENCE_FILES, { cwd: directory, withFileTypes: true })
    .filter(entry => entry.isFile() && !/\.[cm]?[jt]s$/.test(entry.name))
    .map(entry => resolve(entry.parentPath, entry.name))
    .sort()
    .map(path => readFileSync(path, 'utf8').replace(SECTION_OF_NPM, ''))
  return { name, version, licence, text: texts.join('\n\n') || declaredText(directory, manifest, licence) }
}

/** The notices of the packages that these files belong to. Relative paths begin at `root`. */
export function noticesOf(root: string, files: Iterable<string>): PackageNotice[] {
  const directories = new Set([...files].flatMap(file => PACKAGE_DIRECTORY.exec(resolve(root, file))?.[0] ?? []))
  const notices = new Map([...directories].map(noticeOf).map(each => [`${each.name} ${each.version}`, each]))
  return [...notices].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, notice]) => notice)
}

export function writeNotices(path: string, notices: readonly PackageNotice[]): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, JSON.stringify(notices))
}
