import { execFile } from 'node:child_process'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { projectVersion } from '../../image/iso.ts'
import { ROOT, shown } from '../../image/paths.ts'
import { lastRelease, RELEASES_FILE, readReleases } from '../../image/release/releases.ts'
import { filesInRotation } from '../lib/runner/rotation.ts'
import { dateOf, lineOf, RUN_LOG } from '../lib/runner/run-log.ts'

/** The settings of whoever runs the test, which would make it sign with real keys, or discard their cache. */
const OWN_SETTINGS = /^(UPDATE_|SECURE_BOOT_|NEW_KEYS|FEED_URL|PXE_URL|LQX_|MAKE|VITEST|NODE_ENV)/

/** Follows docs/releasing.md in a scratch clone of the last commit. */
export class Publisher {
  readonly clone: string

  constructor(clone: string) {
    this.clone = clone
  }

  /** Rejects with what the program has printed to its standard error. */
  async run(program: string, ...args: string[]): Promise<string> {
    const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !OWN_SETTINGS.test(name)))
    return (await promisify(execFile)(program, args, { cwd: this.clone, env, maxBuffer: 2 ** 26 })).stdout.trim()
  }

  private async edit(file: string, change: (text: string) => string): Promise<void> {
    const path = join(this.clone, file)
    await writeFile(path, change(await readFile(path, 'utf8')))
  }

  private async commit(message: string): Promise<string> {
    const author = ['-c', 'user.name=Publisher', '-c', 'user.email=publisher@example.org']
    await this.run('git', ...author, 'commit', '--quiet', '--all', '--allow-empty', '--message', message)
    return await this.run('git', 'rev-parse', '--short=8', 'HEAD')
  }

  /** Does what developers do before a release, and returns its version. */
  async prepare(): Promise<string> {
    await this.run('git', 'clone', '--quiet', '--shared', ROOT, '.')
    await this.run('git', 'checkout', '--quiet', '-B', 'main')
    const [own, released] = [await projectVersion(), lastRelease().version]
    const [major, minor] = released.split('.').map(Number)
    const version = own === released ? `${major}.${Number(minor) + 1}.0` : own
    const everywhere = ['--workspaces', '--include-workspace-root', '--no-git-tag-version', '--allow-same-version']
    await this.run('npm', 'version', version, ...everywhere)
    await this.edit(
      'CHANGELOG.md',
      text => `${text.replace('## Unreleased', `## ${version}`)}\n## ${version}\nNothing.\n`,
    )
    // Throwaway keys cannot follow those of a real release.
    await this.edit(shown(RELEASES_FILE), () => JSON.stringify(readReleases().map(({ keys: _, ...rest }) => rest)))
    const commit = await this.commit(`release: set version ${version}`)

    // A release needs a pass of this very test, so the clone gets a record that is made up.
    const pass = { commit, date: dateOf(new Date()), result: 'passed', tests: 1, seconds: 1 } as const
    await this.edit(
      RUN_LOG,
      () =>
        `${filesInRotation()
          .map(file => lineOf({ file, ...pass }))
          .join('\n')}\n`,
    )
    await this.commit('tests: pretend that all have passed')
    return version
  }

  /** Supplies what only a publisher has. */
  async adopt(): Promise<void> {
    await this.run('make', 'keys')
    await this.edit('SECURITY.md', text =>
      text.replace(/^> \*\*PUBLISHER:.*\n(>.*\n)*/m, 'Write to security@example.org.\n'),
    )
    await this.commit('docs: name the security contact')
  }
}
