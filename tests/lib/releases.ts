import { execFileSync } from 'node:child_process'
import { lastRelease, readReleases } from '../../image/release/releases.ts'
import { inRepo } from './paths.ts'

/** A released commit. Its API and its data keep working. */
export type Release = string

const LEVELS = new Map(readReleases().map(({ commit, level }) => [commit, level]))

/** Oldest first. */
export const RELEASES: readonly Release[] = [...LEVELS.keys()]

/** The highest feature level that a release supports. */
export function levelOf(release: Release): number {
  const level = LEVELS.get(release)
  if (level === undefined) throw new Error(`${release} is not a release`)
  return level
}

/** The release that hosts update from. They can roll back to it, and share a cluster with it during the update. */
export const PREVIOUS: Release = lastRelease().commit

function git(release: Release, ...args: string[]): Buffer {
  try {
    return execFileSync('git', args, { cwd: inRepo('.'), maxBuffer: 256 * 1024 * 1024, stdio: 'pipe' })
  } catch (cause) {
    throw new Error(`git cannot read the release ${release}; in a shallow clone, run git fetch --unshallow`, { cause })
  }
}

export const releasedFile = (release: Release, path: string): string =>
  git(release, 'show', `${release}:${path}`).toString('utf8')

/** Writes these paths of a release below `directory`. */
export function extractRelease(release: Release, paths: readonly string[], directory: string): void {
  execFileSync('tar', ['-x', '-C', directory], { input: git(release, 'archive', release, ...paths) })
}
