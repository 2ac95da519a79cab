/** Which files of the rotation lack the pass that a release needs. */
import { execFileSync } from 'node:child_process'
import { matchesGlob } from 'node:path'
import { due } from '../../tests/lib/runner/rotation.ts'
import { ROOT } from '../paths.ts'
import { type History, unprovenFiles } from './passes.rules.ts'

/** What decides whether a host installs, boots and updates. A fault there cannot be mended by the next update. */
export const BOOT_CHAIN = [
  'image/mkosi*',
  'image/mkosi.*/**',
  'image/{addon,disk-image,iso,kernel-arguments,signing,update-bundle}.ts',
  'installer/**',
  'kernel-config/**',
  'mgmt/src/updates/host/**',
  'pxe/**',
  'rootfs-overlay/usr/lib/{dracut,repart.d,sysupdate.d}/**',
  'rootfs-overlay/usr/lib/limiquantix/{assemble-mirror,await-health,boot-menu,change-keys,enrol-keys,esp}',
  'rootfs-overlay/usr/lib/limiquantix/{kernel-arguments,loaders,mirror,own-disk,shim,update}',
  'scripts/{boot-loader,image}.sh',
]

const git = (...args: string[]) =>
  execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' })
    .split('\n')
    .filter(line => line !== '')

function historyAfter(previous: string): History {
  const changesBoot = (path: string) =>
    !/\.(md|test\.ts)$/.test(path) && BOOT_CHAIN.some(pattern => matchesGlob(path, pattern))
  return {
    commits: git('rev-list', `${previous}..HEAD`),
    isBootChangedSince: commit => git('diff', '--name-only', commit, 'HEAD').some(changesBoot),
  }
}

export const unprovenSince = (previous: string): string[] => unprovenFiles(due(), historyAfter(previous))
