import { join } from 'node:path'
import { ApiError } from '../../core/api/errors.ts'
import * as files from '../../system/files/files.ts'
import type { PoolDriver } from '../storage.driver.ts'

function unreadable(name: string, cause: unknown): never {
  const { code } = cause as NodeJS.ErrnoException
  throw new ApiError('illegal_state', `"${name}" cannot be read (${code}). Check it on the server.`, { cause })
}

export function dumpsIn(root: string): Pick<PoolDriver, 'listDumps' | 'findDump'> {
  const folder = join(root, 'dump')
  return {
    listDumps: () => files.listNames(folder).catch(error => unreadable('dump', error)),

    async findDump(name) {
      const path = join(folder, name)
      // A link would be followed on this host, and a pipe, which has no size, would never be opened.
      const measure = async () => ((await files.linkTarget(path)) === undefined ? await files.measure(path) : undefined)
      const { sizeBytes = 0 } = (await measure().catch(error => unreadable(name, error))) ?? {}
      if (sizeBytes === 0) throw new ApiError('verification_failed', `"${name}" is missing, empty or a link.`)
      return {
        sizeBytes,
        async *content() {
          try {
            yield* files.stream(path, 0, sizeBytes - 1)
          } catch (error) {
            unreadable(name, error)
          }
        },
      }
    },
  }
}
