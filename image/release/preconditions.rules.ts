import { compareVersions } from '../../mgmt/src/core/lib/version.rules.ts'
import { whyNotKeys } from './keys.rules.ts'
import type { Fingerprints, Released } from './releases.ts'

/** Whether a checkout may be released. Pure. */

export interface Checkout {
  /** By the path of each package.json. */
  versions: Record<string, string>
  /** Lines of `git status --porcelain`. */
  changes: string[]
  /** Whether `main` has this commit. */
  isOnMain: boolean
  previous: Released
  /** The files in rotation that lack a pass (passes.rules.ts). */
  unprovenTests: string[]
  changelog: string
  securityPolicy: string
  feedUrl: string | undefined
  /** Undefined unless keys/ has all three public keys. */
  keys: Fingerprints | undefined
  /** Whether a build has made the keys, and no publisher has adopted them. */
  hasBuildKeys: boolean
  /** The pairs that are replaced on purpose. */
  newKeys: string[]
}

const NUMBER = String.raw`(?:0|[1-9]\d*)`
const PLAIN_VERSION = new RegExp(`^${NUMBER}\\.${NUMBER}\\.${NUMBER}$`)
/** Builds of version 0.1.0 gave the Terraform provider the version 0.1 with a checksum as its third number. */
const FIRST_VERSION = '0.2.0'

export interface Changes {
  summary: string
  hasSecurityFixes: boolean
}

/** What the feed says of a version: the first paragraph of its section, and whether that has a part "Security". */
export function changesOf(changelog: string, version: string): Changes | undefined {
  const section = changelog.split(/^## /m).find(text => text.split(/\s/, 1)[0] === version)
  const paragraph = /^.*\n+([^#\n-][\s\S]*?)(?:\n\n|\n[#-]|\n?$)/.exec(section ?? '')?.[1]
  if (section === undefined || paragraph === undefined) return undefined
  const summary = paragraph.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1').replaceAll(/[*`]/g, '')
  return { summary: summary.replaceAll(/\s+/g, ' '), hasSecurityFixes: /^### Security\b/im.test(section) }
}

function whyNotVersion(version: string, { versions, previous }: Checkout): string[] {
  if (!PLAIN_VERSION.test(version)) return [`The version must be three numbers, such as 1.2.0, not "${version}".`]
  const differing = Object.keys(versions).filter(path => versions[path] !== version)
  const reasons = differing.map(path => `${path} has the version ${versions[path]}, not ${version}.`)
  if (compareVersions(version, FIRST_VERSION) < 0)
    return [...reasons, `The version must be ${FIRST_VERSION} or higher.`]
  if (compareVersions(version, previous.version) > 0) return reasons
  return [...reasons, `The version must be higher than ${previous.version}, which is released as ${previous.commit}.`]
}

function whyNotSigned({ keys, previous, hasBuildKeys, newKeys }: Checkout): string[] {
  if (previous.keys === undefined && (keys === undefined || hasBuildKeys))
    return ['The publisher has no keys yet. Run make keys, and back up keys/: every later release needs them.']
  if (keys === undefined) return [`Public keys are missing in keys/. Restore those of version ${previous.version}.`]
  return whyNotKeys(keys, previous, newKeys)
}

/** A longer list of files is of no use on a command line. */
const MAX_NAMED_FILES = 50

const commandFor = (files: readonly string[]) =>
  files.length > MAX_NAMED_FILES ? 'make test-full' : `make test-due FILES=${files.join(',')}`

/** All reasons at once: first those of the source code, then what only the publisher can supply. */
export function whyNotRelease(version: string, checkout: Checkout): string[] {
  const { changes, isOnMain, unprovenTests, changelog, securityPolicy, feedUrl } = checkout
  return [
    changes.length > 0 && `The work tree has changes: ${changes.map(line => line.slice(3)).join(', ')}.`,
    !isOnMain && 'This commit is not on the branch main.',
    ...whyNotVersion(version, checkout),
    changesOf(changelog, version) === undefined &&
      `CHANGELOG.md needs a section "## ${version}" that begins with a paragraph of summary.`,
    unprovenTests.length > 0 &&
      `Tests have not passed since the previous release, or since the boot chain changed. Run: ${commandFor(unprovenTests)}`,
    ...whyNotSigned(checkout),
    securityPolicy.includes('PUBLISHER:') && 'SECURITY.md does not say where to report a vulnerability.',
    !feedUrl && 'Set FEED_URL to the address at which the feed is published, or to "none".',
  ].filter(reason => reason !== false)
}
