import { globSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { filesInRotation } from '../../tests/lib/runner/rotation.ts'
import { parseRuns } from '../../tests/lib/runner/run-log.ts'
import { schedule } from '../../tests/lib/runner/schedule.ts'
import { ROOT } from '../paths.ts'
import { findingsOf, needsRelease, reportOf } from './audit.rules.ts'
import { isOlderInDebian } from './audit.ts'
import { BOOT_GROUP, unprovenFiles } from './passes.rules.ts'
import { BOOT_CHAIN } from './passes.ts'
import { type Checkout, changesOf, whyNotRelease } from './preconditions.rules.ts'
import { type DebianPackage, sbomOf, sourcesOf } from './sbom.rules.ts'

const CHANGELOG = `# Changelog

## 1.10.0 (2027-03-01)
Adds [standby VMs](docs/standby-vms.md)
and \`lqx\`.

- More.

## 1.9.0
Fixes QEMU.
### Security
- CVE-2027-1

## 1.8.0
- Only a list.
`

describe('the changelog', () => {
  it.each([
    ['1.10.0', { summary: 'Adds standby VMs and lqx.', hasSecurityFixes: false }],
    ['1.9.0', { summary: 'Fixes QEMU.', hasSecurityFixes: true }],
    ['1.8.0', undefined],
    ['1.1', undefined],
  ])('describes version %s for the feed', (version, changes) => {
    expect(changesOf(CHANGELOG, version)).toEqual(changes)
  })
})

describe('a release', () => {
  const keys = { update: 'first', spare: 'second', secureBoot: 'certificate', withdrawn: ['stolen'] }
  const unsigned = { version: '0.1.0', commit: '0123abcd', level: 3 }
  const ready: Checkout = {
    versions: { 'package.json': '1.10.0' },
    changes: [],
    isOnMain: true,
    previous: { ...unsigned, version: '1.9.0', keys },
    unprovenTests: [],
    changelog: CHANGELOG,
    securityPolicy: 'Write to security@example.org.',
    feedUrl: 'none',
    keys,
    hasBuildKeys: false,
    newKeys: [],
  }

  it.each<[string, Partial<Checkout>]>([
    ['the keys of the previous one', {}],
    ['any keys of the publisher, if it is the first', { previous: unsigned }],
    ['the spare as its update key', { keys: { ...keys, update: 'second', spare: 'third' } }],
    ['a spare that was replaced on purpose', { keys: { ...keys, spare: 'third' }, newKeys: ['spare'] }],
    ['a certificate that was replaced on purpose', { keys: { ...keys, secureBoot: 'new' }, newKeys: ['secure-boot'] }],
  ])('is made of a clean checkout with %s', (_, change) => {
    expect(whyNotRelease('1.10.0', { ...ready, ...change })).toEqual([])
  })

  it.each<[Partial<Checkout>, string]>([
    [{ changes: [' M Makefile', '?? notes'] }, 'has changes: Makefile, notes.'],
    [{ isOnMain: false }, 'not on the branch main'],
    [{ previous: { ...unsigned, version: '1.10.0' } }, 'higher than 1.10.0, which is released as 0123abcd'],
    [{ versions: { 'ui/package.json': '1.9.0' } }, 'ui/package.json has the version 1.9.0'],
    [{ unprovenTests: ['bios', 'update'] }, 'make test-due FILES=bios,update'],
    [{ unprovenTests: Array.from({ length: 51 }, String) }, 'Run: make test-full'],
    [{ changelog: '## Unreleased\nText.' }, 'needs a section "## 1.10.0"'],
    [{ securityPolicy: '> **PUBLISHER: replace this' }, 'where to report'],
    [{ feedUrl: undefined }, 'Set FEED_URL'],
    [{ keys: undefined }, 'Restore those of version 1.9.0'],
    [{ keys: undefined, previous: unsigned }, 'Run make keys'],
    [{ hasBuildKeys: true, previous: unsigned }, 'Run make keys'],
    [{ keys: { ...keys, update: 'fresh' }, newKeys: ['update'] }, 'no installed host trusts'],
    [{ keys: { ...keys, spare: 'fresh' } }, 'NEW_KEYS=spare'],
    [{ keys: { ...keys, secureBoot: 'fresh' } }, 'would not boot'],
    [{ keys: { ...keys, withdrawn: [] } }, 'trust a withdrawn key again'],
  ])('is refused with %j', (change, reason) => {
    expect(whyNotRelease('1.10.0', { ...ready, ...change })).toEqual([expect.stringContaining(reason)])
  })

  it.each([
    ['0.1.1', '0.2.0 or higher'],
    ['1.0.0-rc1', 'three numbers'],
  ])('cannot have the version %s', (version, reason) => {
    expect(whyNotRelease(version, ready)).toContainEqual(expect.stringContaining(reason))
  })
})

describe('the passes that a release needs', () => {
  const runs = parseRuns(`guests aaaaaaaa 2027-01-01T10:00Z passed 1 60
bios aaaaaaaa 2027-01-01T10:00Z passed 1 60
update bbbbbbbb 2027-01-02T10:00Z passed 1 60
old 99999999 2026-01-01T10:00Z passed 1 60
edited bbbbbbbb+ 2027-01-02T10:00Z passed 1 60
broken aaaaaaaa 2027-01-01T10:00Z passed 1 60
broken bbbbbbbb 2027-01-02T10:00Z failed 0 60
partial bbbbbbbb 2027-01-02T10:00Z incomplete 1 60`)

  it('are of commits after the previous release, and for the boot group after its last change', () => {
    const entries = schedule([...new Set(runs.map(({ file }) => file)), 'new'], runs, () => 900)
    const history = {
      commits: ['b'.repeat(40), 'a'.repeat(40)],
      isBootChangedSince: (commit: string) => commit === 'aaaaaaaa',
    }
    expect(unprovenFiles(entries, history).sort()).toEqual(['bios', 'broken', 'edited', 'new', 'old', 'partial'])
  })

  it('refer to tests and sources that exist', () => {
    expect(filesInRotation()).toEqual(expect.arrayContaining(BOOT_GROUP))
    const expanded = BOOT_CHAIN.flatMap(pattern => {
      const [braces, names] = /\{(.*)\}/.exec(pattern) ?? []
      return braces === undefined ? pattern : (names?.split(',') ?? []).map(name => pattern.replace(braces, name))
    })
    expect(expanded.filter(pattern => globSync(pattern, { cwd: ROOT }).length === 0)).toEqual([])
  })
})

const debian = (name: string, source: string, version: string, builtUsing = ''): DebianPackage => ({
  name,
  version: `${version}+b1`,
  architecture: 'amd64',
  source,
  sourceVersion: version,
  builtUsing,
})
const react = { name: '@types/react', version: '19.0.0', licence: 'MIT' }
const sbom = sbomOf('1.0.0', '2027-01-01T00:00:00.000Z', {
  image: [
    debian('libstdc++6', 'gcc-14', '14.2.0-19'),
    debian('qemu-utils', 'qemu', '1:10.0.2+ds-2'),
    debian('qemu-system-x86', 'qemu', '1:10.0.2+ds-2'),
    debian('linux-image-amd64', 'linux-signed-amd64', '6.12.9+1', 'linux (= 6.12.9-1)'),
    debian('etcd-server', 'etcd', '3.5.16-4', 'golang-1.24 (= 1.24.4-1), gcc-14 (= 14.2.0-19)'),
    debian('systemd-boot-loader', 'systemd', '262-1'),
  ],
  extension: [debian('ceph-mon', 'ceph', '18.2.7-2')],
  npm: [react, react],
})

describe('the SBOM', () => {
  it('identifies each component once, by its package URL', () => {
    const purls = sbom.components.map(({ purl }) => purl)
    expect(purls.filter(purl => purl.startsWith('pkg:npm'))).toEqual(['pkg:npm/%40types/react@19.0.0'])
    expect(purls[0]).toBe(
      'pkg:deb/debian/libstdc%2B%2B6@14.2.0-19%2Bb1?arch=amd64&distro=trixie&upstream=gcc-14%4014.2.0-19',
    )
  })

  it('leads to the sources of all packages, and of the code that they include', () => {
    expect(sourcesOf(sbom).map(each => Object.values(each).join(' '))).toEqual([
      'ceph 18.2.7-2 trixie false',
      'etcd 3.5.16-4 trixie false',
      'gcc-14 14.2.0-19 trixie false',
      'golang-1.24 1.24.4-1 trixie true',
      'linux 6.12.9-1 trixie false',
      'linux-signed-amd64 6.12.9+1 trixie false',
      'qemu 1:10.0.2+ds-2 trixie false',
      'systemd 262-1 forky false',
    ])
  })
})

describe("Debian's security tracker", () => {
  const fixedIn = (fixed_version: string, suite = 'trixie', urgency = 'not yet assigned') => ({
    scope: 'local',
    releases: { [suite]: { status: 'resolved', repositories: { [suite]: fixed_version }, fixed_version, urgency } },
  })
  const audit = (tracker: unknown) => findingsOf(sourcesOf(sbom), tracker, isOlderInDebian)

  it.each([
    ['1:10.0.2+ds-2+deb13u1', true],
    ['1:10.0.11+ds-1', true],
    ['2:1.0-1', true],
    ['1:10.0.2+ds-2', false],
    ['1:10.0.2+ds-2~deb13u1', false],
    ['11.0-1', false],
    ['0', false],
  ])('with a fix of QEMU in %s, a release is needed: %s', (version, isNeeded) => {
    expect(audit({ qemu: { 'CVE-2027-1': fixedIn(version) } }).some(needsRelease)).toBe(isNeeded)
  })

  it('is reported by what the publisher can do', () => {
    const findings = audit({
      linux: {
        'CVE-2027-9': fixedIn('6.12.10-1'),
        'CVE-2027-10': fixedIn('6.12.100-1'),
        'CVE-2020-1': fixedIn('5.9-1'),
      },
      'golang-1.24': { 'CVE-2027-3': fixedIn('1.24.9-1') },
      ceph: { 'CVE-2027-4': { releases: { trixie: { status: 'open', urgency: 'low', nodsa: 'Minor issue' } } } },
      qemu: { 'CVE-2027-5': fixedIn('2:1-1', 'trixie', 'unimportant'), 'CVE-2027-6': fixedIn('2:1-1', 'sid') },
      systemd: { 'CVE-2027-7': fixedIn('263-1', 'forky') },
      apache2: { 'CVE-2027-8': fixedIn('9-1') },
    })
    expect(reportOf(findings)).toBe(`No fix in Debian yet:
  ceph 18.2.7-2: CVE-2027-4

Compiled into other packages, which Debian has to rebuild first:
  golang-1.24 1.24.4-1, fixed in 1.24.9-1: CVE-2027-3

Fixed in Debian, but not in this image:
  linux 6.12.9-1, fixed in 6.12.100-1: CVE-2027-10, CVE-2027-9
  systemd 262-1, fixed in 263-1: CVE-2027-7

A release is needed.`)
  })

  it.each([{}, 'text', null, { qemu: [] }, { qemu: { 'CVE-2027-1': fixedIn('2:1-1', 'bookworm') } }])(
    'is not replaced by another file: %#',
    tracker => {
      expect(() => audit(tracker)).toThrow("Debian's security tracker")
    },
  )
})

describe('a backport', () => {
  const image = [debian('libvirt0', 'libvirt', '12.9.0-1~bpo13+1')]
  const sources = sourcesOf(sbomOf('1.0.0', '', { image, extension: [], npm: [] }))

  it('has its source in the suite of backports', () => {
    expect(sources).toMatchObject([{ name: 'libvirt', version: '12.9.0-1~bpo13+1', suite: 'trixie-backports' }])
  })

  it('is audited as the version that it was rebuilt from, and not by the fixes for the stable suite', () => {
    const fixedIn = (version: string) => ({
      releases: {
        trixie: { status: 'resolved', fixed_version: '11.3.0-3+deb13u9' },
        forky: { status: 'resolved', fixed_version: version },
      },
    })
    const libvirt = { 'CVE-1': fixedIn('12.9.0-1'), 'CVE-2': fixedIn('12.10.0-1') }
    expect(findingsOf(sources, { libvirt }, isOlderInDebian)).toMatchObject([{ fixed: ['CVE-2'], open: [] }])
  })
})
