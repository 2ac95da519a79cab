import { z } from 'zod'
import { BACKPORT_SUFFIX, type DebianSource, SUITES } from './sbom.rules.ts'

/** Compares source packages with the JSON export of Debian's security tracker. Pure. */

const InSuite = z.object({ status: z.string(), fixed_version: z.string().optional(), urgency: z.string().optional() })
/** The issues of a source package by their name, with their status in each suite. */
const Issues = z.record(z.string(), z.object({ releases: z.record(z.string(), InSuite) }))

export interface Finding {
  source: DebianSource
  /** Issues that a newer version of the package fixes. */
  fixed: string[]
  /** The version that fixes all of them. */
  fixedIn: string | undefined
  /** Issues for which Debian has no fix yet, or which it has not assessed. */
  open: string[]
}

export type IsOlder = (a: string, b: string) => boolean

/** The tracker does not cover backports. One has the issues of the version in the next Debian that it was rebuilt from. */
const trackedAs = ({ suite, version }: DebianSource) =>
  suite === SUITES.backports
    ? { suite: SUITES.next, version: version.replace(BACKPORT_SUFFIX, '') }
    : { suite, version }

function findingOf(source: DebianSource, issues: z.infer<typeof Issues>, isOlder: IsOlder): Finding {
  const finding: Finding = { source, fixed: [], fixedIn: undefined, open: [] }
  const { suite, version } = trackedAs(source)
  for (const [name, { releases }] of Object.entries(issues)) {
    const issue = releases[suite]
    // Debian calls an issue unimportant when it does not affect the packages as they are built.
    if (issue === undefined || issue.urgency === 'unimportant') continue
    const fix = issue.fixed_version
    if (issue.status !== 'resolved' || !fix) finding.open.push(name)
    // The version 0 means that the suite was never affected.
    else if (fix !== '0' && isOlder(version, fix)) {
      finding.fixed.push(name)
      if (finding.fixedIn === undefined || isOlder(finding.fixedIn, fix)) finding.fixedIn = fix
    }
  }
  return finding
}

/** Throws when the file says nothing about these sources, which would otherwise look like good news. */
export function findingsOf(sources: readonly DebianSource[], tracker: unknown, isOlder: IsOlder): Finding[] {
  const packages = z.record(z.string(), z.unknown()).safeParse(tracker).data ?? {}
  const known = sources.flatMap(source => {
    if (!Object.hasOwn(packages, source.name)) return []
    const issues = Issues.safeParse(packages[source.name])
    if (!issues.success)
      throw new Error(`the entry of ${source.name} is not in the format of Debian's security tracker`)
    const isCovered = Object.values(issues.data).some(({ releases }) => trackedAs(source).suite in releases)
    return isCovered ? findingOf(source, issues.data, isOlder) : []
  })
  if (known.length === 0)
    throw new Error("the file has none of the image's packages; use the JSON export of Debian's security tracker")
  return known.filter(({ fixed, open }) => fixed.length + open.length > 0)
}

export const needsRelease = ({ fixed, source }: Finding): boolean => fixed.length > 0 && !source.isIncluded

const SHOWN_ISSUES = 5

function issueList(names: readonly string[]): string {
  const newestFirst = names.toSorted((a, b) => b.localeCompare(a, 'en', { numeric: true }))
  const more = names.length > SHOWN_ISSUES ? ` and ${names.length - SHOWN_ISSUES} more` : ''
  return `${newestFirst.slice(0, SHOWN_ISSUES).join(', ')}${more}`
}

export function reportOf(findings: readonly Finding[]): string {
  const withFix = ({ source, fixed, fixedIn }: Finding) =>
    `  ${source.name} ${source.version}, fixed in ${fixedIn}: ${issueList(fixed)}`
  const withoutFix = ({ source, open }: Finding) => `  ${source.name} ${source.version}: ${issueList(open)}`
  const section = (title: string, lines: string[]) => (lines.length === 0 ? [] : [title, ...lines, ''])
  const urgent = findings.filter(needsRelease)
  const included = findings.filter(({ fixed, source }) => fixed.length > 0 && source.isIncluded)
  return [
    ...section('No fix in Debian yet:', findings.filter(({ open }) => open.length > 0).map(withoutFix)),
    ...section('Compiled into other packages, which Debian has to rebuild first:', included.map(withFix)),
    ...section('Fixed in Debian, but not in this image:', urgent.map(withFix)),
    urgent.length === 0 ? 'No release is needed.' : 'A release is needed.',
  ].join('\n')
}
