/** `make release`: builds everything that is published of a version, into dist/VERSION (docs/releasing.md). */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { copyFile, mkdir, readdir, rename, rm, stat, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { COLLECTION_FILE } from '../../automation/ansible/package.ts'
import { SUPPORTED_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import { pemOf } from '../../mgmt/src/core/lib/signatures.ts'
import { ensureTree } from '../../pxe/tree.ts'
import { sha256 } from '../disk-image.ts'
import { ensureExtension } from '../extensions.ts'
import { ensureIso, projectVersion } from '../iso.ts'
import { fingerprints } from '../keys.ts'
import { BUILD_KEYS_MARK, DIST, IMAGE, IMAGE_UKI, ROOT, SECURE_BOOT_CERTIFICATE, SPARE_KEY, shown } from '../paths.ts'
import { program } from '../qemu/program.ts'
import { command } from '../report.ts'
import { imageKeys, requireKeys, updateSigner } from '../signing.ts'
import { writeBundle } from '../update-bundle.ts'
import { builtComponents } from './components.ts'
import { FEED, publishedReleases, signFeed } from './feed.ts'
import { unprovenSince } from './passes.ts'
import { type Changes, type Checkout, changesOf, whyNotRelease } from './preconditions.rules.ts'
import { lastRelease, RELEASES_FILE, readReleases, recordRelease } from './releases.ts'
import { sbomOf, sourcesOf } from './sbom.rules.ts'

const { FEED_URL, NEW_KEYS = '' } = process.env
const ARCHIVE_MS = 600_000
/** The UI as it is in the image, with the packages that hosts offer for download. */
const PACKED_UI = join(ROOT, 'build/tree/usr/share/limiquantix/ui')

const textOf = (path: string) => readFileSync(join(ROOT, path), 'utf8')
const git = (...args: string[]) =>
  execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' })
    .split('\n')
    .filter(line => line !== '')

function readCheckout(): Checkout {
  const manifests = ['package.json', 'mgmt/package.json', 'ui/package.json']
  const previous = lastRelease()
  const hasHead = (branch: string) =>
    spawnSync('git', ['merge-base', '--is-ancestor', 'HEAD', branch], { cwd: ROOT }).status === 0
  return {
    versions: Object.fromEntries(manifests.map(path => [path, JSON.parse(textOf(path)).version])),
    changes: git('status', '--porcelain', '--untracked-files=normal'),
    isOnMain: ['main', 'origin/main'].some(hasHead),
    previous,
    unprovenTests: unprovenSince(previous.commit),
    changelog: textOf('CHANGELOG.md'),
    securityPolicy: textOf('SECURITY.md'),
    feedUrl: FEED_URL,
    keys: fingerprints(),
    hasBuildKeys: existsSync(BUILD_KEYS_MARK),
    newKeys: NEW_KEYS.split(','),
  }
}

/** Throws before anything is built. */
function requireReleasable(version: string): Changes {
  const checkout = readCheckout()
  const reasons = whyNotRelease(version, checkout)
  const changes = changesOf(checkout.changelog, version)
  if (reasons.length > 0 || changes === undefined)
    throw new Error(['this commit cannot be released:', ...reasons].join('\n  - '))
  return changes
}

function warnings(): string[] {
  const listed = publishedReleases().map(each => each.version)
  const unlisted = readReleases().flatMap(({ version, keys }) =>
    keys === undefined || listed.some(each => each.startsWith(`${version}.`)) ? [] : version,
  )
  return [
    unlisted.length > 0 && `the feed lacks ${unlisted.join(', ')}; was the published one copied to ${shown(FEED)}?`,
    existsSync(SPARE_KEY) && `${shown(SPARE_KEY)} is on this machine; keep it offline`,
  ].filter(warning => warning !== false)
}

/** Writes the files of a release. Returns the version that its hosts report, and the name of the update file. */
async function writeFiles(directory: string, version: string, releasedAt: string) {
  const to = (name: string) => join(directory, name)
  const iso = await ensureIso()
  const isoForOwnKeys = await ensureIso({ shim: false })
  const extension = await ensureExtension()
  const pxe = await ensureTree(process.env.PXE_URL || undefined)
  const [provider] = globSync(join(PACKED_UI, `terraform/mirror/**/*_${version}.zip`))
  if (provider === undefined) throw new Error(`the image has no Terraform provider of version ${version}`)
  const copies = {
    [basename(iso)]: iso,
    [basename(isoForOwnKeys)]: isoForOwnKeys,
    [`limiquantix-ceph-${version}.lqxextension`]: extension,
    [`lqx-${version}.tgz`]: join(PACKED_UI, 'downloads/lqx.tgz'),
    [`limiquantix-core-${version}.tar.gz`]: join(PACKED_UI, 'downloads', COLLECTION_FILE),
    [basename(provider)]: provider,
    'archive-sources.sh': join(ROOT, 'scripts/archive-sources.sh'),
    'secure-boot.crt': SECURE_BOOT_CERTIFICATE,
    'CHANGELOG.md': join(ROOT, 'CHANGELOG.md'),
  }
  for (const [name, path] of Object.entries(copies)) await copyFile(path, to(name))
  await writeFile(to('update-keys.pem'), pemOf(imageKeys().trusted))

  const update = `limiquantix-${version}.lqxupdate`
  const parts = { image: IMAGE, kernel: IMAGE_UKI, extension }
  const imageVersion = await writeBundle({ ...parts, key: updateSigner(), output: to(update) })

  const sameBytes = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner', '--mode=a+rX', `--mtime=${releasedAt}`]
  const pxeTar = ['-cf', to(`limiquantix-pxe-${version}.tar`), '-C', join(pxe, '..'), basename(pxe)]
  await program('tar', [...sameBytes, ...pxeTar], ARCHIVE_MS)
  git('archive', `--prefix=limiquantix-${version}/`, `--output=${to(`limiquantix-${version}-source.tar.gz`)}`, 'HEAD')

  const sbom = sbomOf(imageVersion, releasedAt, await builtComponents(extension))
  await writeFile(to(`limiquantix-${version}.cdx.json`), `${JSON.stringify(sbom, undefined, 2)}\n`)
  const sources = sourcesOf(sbom).map(({ name, version, suite }) => `${name} ${version} ${suite}\n`)
  await writeFile(to('debian-sources.txt'), sources.join(''))
  return { imageVersion, update }
}

async function writeChecksums(directory: string): Promise<void> {
  let sums = ''
  for (const name of (await readdir(directory)).sort()) sums += `${await sha256(join(directory, name))}  ${name}\n`
  await writeFile(join(directory, 'SHA256SUMS'), sums)
  await writeFile(join(directory, 'SHA256SUMS.sig'), updateSigner()(Buffer.from(sums)))
}

await command(async () => {
  const version = await projectVersion()
  const changes = requireReleasable(version)
  const directory = join(DIST, version)
  if (existsSync(directory)) throw new Error(`${shown(directory)} exists; move it away to build this version again`)
  // A key that does not work is noticed now, and not after the build.
  requireKeys()
  updateSigner()(Buffer.from('a test of the signing key'))
  const earlier = publishedReleases()

  const [commit = '', seconds] = git('show', '--no-patch', '--format=%H%n%ct', 'HEAD')
  const releasedAt = new Date(Number(seconds) * 1000).toISOString()
  process.env.LQX_RELEASE = commit
  if (FEED_URL === 'none') delete process.env.FEED_URL
  const fresh = `${directory}.new`
  await rm(fresh, { recursive: true, force: true })
  await mkdir(fresh, { recursive: true })
  const { imageVersion, update } = await writeFiles(fresh, version, releasedAt)
  // The work tree could have changed during the build.
  requireReleasable(version)
  await writeChecksums(fresh)

  const release = {
    version: imageVersion,
    architecture: 'x86-64',
    level: SUPPORTED_LEVEL,
    releasedAt,
    ...changes,
    file: `${version}/${update}`,
    sizeBytes: (await stat(join(fresh, update))).size,
    sha256: await sha256(join(fresh, update)),
  }
  const writeFeed = signFeed([...earlier.filter(({ file }) => file !== release.file), release])
  await rename(fresh, directory)
  writeFeed()
  recordRelease({ version, commit: commit.slice(0, 8), level: SUPPORTED_LEVEL, keys: fingerprints() })
  console.log(`==> release ${version}: ${shown(directory)}; commit ${shown(RELEASES_FILE)} before you publish it`)
  for (const warning of warnings()) console.warn(`warning: ${warning}`)
})
