import { execFileSync } from 'node:child_process'
import { inRepo } from './paths.ts'

/** The released commits, oldest first. Their API and their data keep working. */
export const RELEASES = ['6198db09', '6e324a39', 'e51e611c', '0b6b8113'] as const
export type Release = (typeof RELEASES)[number]

/** The highest feature level that each release supports. */
export const LEVEL_OF: Readonly<Record<Release, number>> = { '6198db09': 1, '6e324a39': 1, e51e611c: 2, '0b6b8113': 3 }

/** The release that hosts update from. They can roll back to it, and share a cluster with it during the update. */
export const PREVIOUS: Release = '0b6b8113'

function git(release: Release, ...args: string[]): Buffer {
  try {
    return execFileSync('git', args, { cwd: inRepo('.'), maxBuffer: 256 * 1024 * 1024, stdio: 'pipe' })
  } catch (cause) {
    throw new Error(`git cannot read the release ${release}; in a shallow clone, run git fetch --unshallow`, { cause })
  }
}

export const releasedFile = (release: Release, path: string): string =>
  git(release, 'show', `${release}:${path}`).toString('utf8')

/** The paths of what a release has in a folder. */
export const releasedPaths = (release: Release, folder: string): string[] =>
  git(release, 'ls-tree', '--name-only', release, `${folder}/`).toString('utf8').trim().split('\n')

/** Writes these paths of a release below `directory`. */
export function extractRelease(release: Release, paths: readonly string[], directory: string): void {
  execFileSync('tar', ['-x', '-C', directory], { input: git(release, 'archive', release, ...paths) })
}
