import { join } from 'node:path'
import { type BlockNode, readBlockTree } from '../../system/disks/lsblk.tree.ts'
import { arrayNamed, holdsRoot, readArray } from '../../system/disks/md.ts'
import { makeDirectory, readText, remove, replaceFile } from '../../system/files/files.ts'
import { runUnit } from '../../system/systemd/systemctl.ts'
import { parseArray, parseHostDisks } from './array.rules.ts'
import { type MirrorDriver, ReplaceError, type ReplaceProblem } from './mirror.driver.ts'

export interface LinuxMirrorOptions {
  /** Directory, in memory, for the request to `limiquantix-mirror@.service` and its error. */
  runDir: string
  sys?: string
  dev?: string
  blockTree?: () => Promise<BlockNode[]>
  run?: (verb: 'replace' | 'grow') => Promise<void>
}

const UNIT_MS = 10 * 60_000
/** Name that the installer gives to the array. */
const ARRAY = 'system'
const PROBLEMS: readonly ReplaceProblem[] = ['in_use', 'too_small', 'not_degraded']

/** This machine. A separate unit replaces disks, because the service has no write access to them. */
export function createLinuxMirrorDriver(options: LinuxMirrorOptions): MirrorDriver {
  const { runDir, sys = '/sys', dev = '/dev', blockTree = readBlockTree } = options
  const run = options.run ?? (verb => runUnit(`limiquantix-mirror@${verb}.service`, UNIT_MS))
  const dir = join(runDir, 'mirror')
  const [requested, problem] = [join(dir, 'disk'), join(dir, 'problem')]

  return {
    async array() {
      const name = await arrayNamed(ARRAY, dev)
      // Disks from another host can contain an array with the same name.
      const files = name !== undefined && (await holdsRoot(name, sys)) ? await readArray(name, sys) : undefined
      return files === undefined ? null : parseArray(files)
    },
    disks: async () => parseHostDisks(await blockTree()),
    async replace(_hostId, disk) {
      await makeDirectory(dir, 0o700)
      try {
        for (const path of [requested, problem]) await remove(path)
        await replaceFile(requested, `${disk}\n`, 0o600)
        await run('replace')
      } catch (error) {
        const reported = (await readText(problem))?.trim()
        throw new ReplaceError(PROBLEMS.find(known => known === reported) ?? 'failed', error)
      } finally {
        for (const path of [requested, problem]) await remove(path)
      }
    },
    grow: () => run('grow'),
  }
}
