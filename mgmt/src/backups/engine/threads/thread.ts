import { setMaxListeners } from 'node:events'
import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import type { Pace } from '../../../core/lib/pace.ts'
import type { Backend } from '../backends/backend.ts'
import { backendAt } from '../backends/location.ts'
import { readOnlyFailure } from '../backends/s3.ts'
import type { RepositoryLocation } from '../engine.driver.ts'
import type { BlobWriter } from '../repository/blob-writer.ts'
import { type OpenRun, openRunWith } from '../repository/pack-reads.ts'
import { PackWriter } from '../repository/pack-writer.ts'
import type { PackAccess } from '../repository/repository.ts'
import { type Copier, chunkCopier } from '../worker/chunk-copier.ts'
import { threadChannel } from './channel.ts'

/** What a thread of a worker does. It has its own connections to the disk and to the target, so data stays in it. */

export interface ThreadSettings {
  location: RepositoryLocation
  /** In base64. */
  key: string
  isLimited: boolean
  packBuffers: number
}

export type ThreadCalls = Copier & Pick<PackWriter, 'flush' | 'settle'> & { openRun: OpenRun; cancel(): void }
export type MainCalls = Pick<BlobWriter, 'claim' | 'noteStored'> & Pick<Backend, 'get'> & { pace: Pace }

export async function serveThread(): Promise<void> {
  const { location, key, isLimited, packBuffers }: ThreadSettings = workerData
  const cancel = new AbortController()
  const { signal } = cancel
  setMaxListeners(0, signal)
  const pace: Pace = async bytes => (isLimited ? await main.call('pace', bytes) : undefined)
  // A bucket as of an earlier time needs the list of all versions, which is too large to have in each thread.
  const backend: PackAccess['backend'] =
    location.type === 's3' && location.asOf !== undefined
      ? { get: (name, range) => main.call('get', name, range), put: () => Promise.reject(readOnlyFailure()) }
      : await backendAt(location, { signal, pace, isKnown: true })
  const access = { key: Buffer.from(key, 'base64'), backend }
  const packs = new PackWriter(access, (pack, sizeBytes) => main.call('noteStored', pack, sizeBytes), packBuffers)
  const calls: ThreadCalls = {
    ...chunkCopier(packs, (ids): Promise<boolean[]> => main.call('claim', ids), signal),
    flush: () => packs.flush(),
    settle: () => packs.settle(),
    openRun: openRunWith(access),
    cancel: () => cancel.abort(),
  }
  const main = threadChannel<MainCalls>(parentPort as MessagePort, calls)
}
