import { compareVersions } from '../../mgmt/src/host/updates/version.rules.ts'

/** Whether a checkout may be released. Pure. */

export interface Checkout {
  /** By the path of each package.json. */
  versions: Record<string, string>
  /** Lines of `git status --porcelain`. */
  changes: string[]
  tagsOfHead: string[]
  /** The tags of HEAD and its ancestors. */
  tags: string[]
  /** The files in rotation whose last run has failed. */
  failedTests: string[]
  changelog: string
  missingKeys: string[]
}

const NUMBER = String.raw`(?:0|[1-9]\d*)`
const PLAIN_VERSION = new RegExp(`^${NUMBER}\\.${NUMBER}\\.${NUMBER}$`)
/** Builds before the first tag gave the Terraform provider the version 0.1 with a checksum as its third number. */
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

export const earlierVersions = (tags: readonly string[], version: string): string[] =>
  tags.flatMap(tag =>
    tag.startsWith('v') && PLAIN_VERSION.test(tag.slice(1)) && tag !== `v${version}` ? tag.slice(1) : [],
  )

function whyNotVersion(version: string, { versions, tags }: Checkout): string[] {
  if (!PLAIN_VERSION.test(version)) return [`The version must be three numbers, such as 1.2.0, not "${version}".`]
  const differing = Object.keys(versions).filter(path => versions[path] !== version)
  const higher = earlierVersions(tags, version).find(earlier => compareVersions(earlier, version) > 0)
  return [
    ...differing.map(path => `${path} has the version ${versions[path]}, not ${version}.`),
    ...(higher === undefined ? [] : [`Version ${version} is lower than ${higher}, which is released.`]),
    ...(compareVersions(version, FIRST_VERSION) < 0 ? [`The version must be ${FIRST_VERSION} or higher.`] : []),
  ]
}

/** All reasons at once, so that the publisher moves the tag only once. */
export function whyNotRelease(version: string, checkout: Checkout): string[] {
  const { changes, tagsOfHead, failedTests, changelog, missingKeys } = checkout
  return [
    changes.length > 0 && `The work tree has changes: ${changes.map(line => line.slice(3)).join(', ')}.`,
    !tagsOfHead.includes(`v${version}`) && `This commit does not have the tag v${version}.`,
    ...whyNotVersion(version, checkout),
    failedTests.length > 0 && `Tests have failed at their last run. Run: make test-due FILES=${failedTests.join(',')}`,
    changesOf(changelog, version) === undefined &&
      `CHANGELOG.md needs a section "## ${version}" that begins with a paragraph of summary.`,
    missingKeys.length > 0 &&
      `Keys are missing: ${missingKeys.join(', ')}. Restore them, or run make keys before the first release.`,
  ].filter(reason => reason !== false)
}
