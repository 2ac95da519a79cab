import { hash } from 'node:crypto'
import { join } from 'node:path'
import { ApiError } from '../../core/api/errors.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { deviceOf, parseExport } from '../../storage/types/nfs/export.rules.ts'
import {
  checkOptions,
  explainMount,
  isNotReadable,
  isStale,
  mountOptions,
  versionsToTry,
} from '../../storage/types/nfs/mount.rules.ts'
import type { NfsSource } from '../../storage/types/nfs/source.schema.ts'
import { familyOf, tryExport } from '../../system/disks/nfs.ts'
import { listNames, removeIfEmpty } from '../../system/files/files.ts'
import { spaceByChild } from '../../system/files/space.ts'
import { isMounted, mountAt, unmountAt } from '../../system/systemd/mount-unit.ts'
import type { MountDriver, MountSource } from './mount.driver.ts'
import { createShareMounts } from './share.mounts.ts'

const ROOT = '/run/limiquantix-pools'
const PREFIX = 'backup-'

function nameOf(source: MountSource): string {
  const parts = source.type === 'smb' ? [source.share, source.user] : [source.server, source.path, source.version]
  return PREFIX + hash('sha256', parts.map(String).join(' ')).slice(0, 16)
}
const pathOf = (source: MountSource) => join(ROOT, nameOf(source))

/** A backup must fail when its server is gone, rather than keep its VM locked. */
const soft = (options: string[]) => options.map(each => (each === 'hard' ? 'softerr,timeo=600,retrans=2' : each))

export function createLinuxMounts(runDir: string, signal: AbortSignal): MountDriver {
  const shares = createShareMounts(runDir, signal)
  const mountExport = async (source: NfsSource, readOnly: boolean): Promise<string> => {
    const [from, at] = [parseExport(source.server, source.path), pathOf(source)]
    if ('problem' in from) throw new ApiError('invalid_request', `Check the server address: ${from.problem}.`)
    if (await isMounted(at)) {
      // A server that is merely slow must not fail the backup.
      const wasReplaced = await spaceByChild(at).then(
        () => false,
        error => isStale(explainMount(error, from)),
      )
      if (!wasReplaced) return at
      await unmountAt(at)
    }
    let problem: ApiError | undefined
    for (const version of versionsToTry(source.version)) {
      const options = mountOptions(from, version, await familyOf(from.server))
      try {
        await tryExport({ ...from, device: deviceOf(from) }, checkOptions(options), signal).catch(error => {
          // Guests never open these files, and restores have to work from an export that is full.
          const isUsable = /^(not-for-guests|full|read-only)$/m.test(String(error))
          if (!isUsable && !(readOnly && /^not-writable$/m.test(String(error)))) throw error
        })
        await mountAt(at, deviceOf(from), { type: 'nfs', options: soft(options), signal })
        return at
      } catch (error) {
        problem = explainMount(error, from)
        if (!isNotReadable(problem)) break
      }
    }
    throw problem
  }

  const inTurn = inTurns()
  return {
    mount: (source, use) =>
      inTurn(async () => {
        if (source.type === 'nfs') return await mountExport(source, use.readOnly)
        await shares.mount(pathOf(source), source, use)
        return pathOf(source)
      }),
    dropExpired: sources => shares.dropExpired(sources.map(pathOf)),
    keepOnly: sources =>
      inTurn(async () => {
        const wanted = sources.map(nameOf)
        for (const name of await listNames(ROOT)) {
          if (!name.startsWith(PREFIX) || wanted.includes(name)) continue
          await unmountAt(join(ROOT, name))
          await removeIfEmpty(join(ROOT, name))
        }
      }),
  }
}
