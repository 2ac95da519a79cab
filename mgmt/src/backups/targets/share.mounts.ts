import { hash, randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { ApiError } from '../../core/api/errors.ts'
import { readConnections, tryShare } from '../../system/disks/smb.ts'
import { remove, replaceFile } from '../../system/files/files.ts'
import { spaceByChild } from '../../system/files/space.ts'
import { readKernelLogSince } from '../../system/systemd/journalctl.ts'
import { isMounted, mountAt, mountedFrom, unmountAt } from '../../system/systemd/mount-unit.ts'
import * as rules from './share.rules.ts'
import type { SmbBackupAccess } from './target.schema.ts'

/** Longer than Windows counts failed logins, by default and in its security baselines. */
const AFTER_REJECTION_MS = 3_600_000

const responds = async (at: string) => (await isMounted(at)) && (await spaceByChild(at).then(Boolean, () => false))

/** Mounts the SMB shares of backup targets, without ever locking their accounts. */
export function createShareMounts(runDir: string, signal: AbortSignal) {
  const rejections = new Map<string, { problem: ApiError; until: number }>()

  return {
    async mount(at: string, access: SmbBackupAccess, { isTest }: { isTest: boolean }): Promise<void> {
      const share = rules.parseShare(access.share)
      if ('problem' in share) throw new ApiError('invalid_request', `Check the share: ${share.problem}.`)
      if (!isTest && (await responds(at))) return
      const credentials = rules.credentialsOf(access)
      const login = hash('sha256', `${access.share}\n${credentials}`)
      const rejection = rejections.get(login)
      if (!isTest && rejection !== undefined && rejection.until > performance.now()) throw rejection.problem
      const file = join(runDir, `smb-${randomUUID()}`)
      const [device, options] = [rules.shareDevice(share), rules.shareOptions(share, file)]
      const began = new Date()
      try {
        await replaceFile(file, credentials, 0o600)
        await tryShare(device, options, signal)
        rejections.delete(login)
        if (await responds(at)) return
        // The kernel keeps trying the address that the server had.
        if (await isMounted(at)) await unmountAt(at)
        await mountAt(at, device, { type: 'cifs', options, signal })
      } catch (error) {
        const log = rules.needsKernelLog(error) ? await readKernelLogSince(began).catch(() => '') : ''
        const status = rules.lastStatusIn(log)
        const problem = rules.explainShare(error, share, access.user, status)
        if (rules.isRejectedLogin(error, status))
          rejections.set(login, { problem, until: performance.now() + AFTER_REJECTION_MS })
        throw problem
      } finally {
        await remove(file)
      }
    },

    /** After a lost connection, the kernel would repeat a rejected login every two seconds. */
    async dropExpired(mountPoints: readonly string[]): Promise<void> {
      const report = await readConnections()
      for (const at of mountPoints) {
        const device = await mountedFrom(at)
        if (device !== undefined && rules.hasExpiredLogin(report, device)) await unmountAt(at)
      }
    },
  }
}
