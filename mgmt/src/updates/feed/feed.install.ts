import { createHash } from 'node:crypto'
import { Readable } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor } from '../../core/api/ports.ts'
import { compareVersions } from '../../core/lib/version.rules.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import type { Ports } from '../../feature.ts'
import type { FeedInstallRequest, Release } from './feed.schema.ts'
import type { FeedService } from './feed.service.ts'

export type FeedInstaller = (request: FeedInstallRequest, requestor: Requestor) => Promise<Task>

const failed = (message: string) => new ApiError('verification_failed', message)
const refused = (message: string) => new ApiError('illegal_state', message)

/** Passes a download on, and throws instead of ending unless it is the file that the feed describes. */
async function* verified(download: Readable, { sizeBytes, sha256 }: Release): AsyncGenerator<Buffer, void> {
  const hash = createHash('sha256')
  let bytes = 0
  const truncated = (cause?: unknown) =>
    new ApiError('unavailable', `The download ended after ${bytes} of ${sizeBytes} bytes. Try again.`, { cause })
  try {
    for await (const chunk of download as AsyncIterable<Buffer>) {
      bytes += chunk.length
      hash.update(chunk)
      yield chunk
    }
  } catch (error) {
    throw truncated(error)
  }
  if (bytes < sizeBytes) throw truncated()
  if (hash.digest('hex') !== sha256)
    throw failed('The downloaded file does not have the checksum that the feed states.')
}

/**
 * Downloads a version of the feed as a task, and then starts the rolling update, or installs it on a standalone
 * host. The task locks nothing, because both of these refuse a host that is busy.
 */
export function feedInstaller(
  { tasks, hostId }: Pick<Core, 'tasks' | 'hostId'>,
  ports: Pick<Ports, 'updates' | 'cluster' | 'rolling'>,
  feed: Pick<FeedService, 'release'>,
): FeedInstaller {
  const download = async (release: Release, { signal, progress, log }: TaskContext): Promise<void> => {
    if ((await ports.updates.get(hostId)).staged?.version === release.version)
      return log('The host has this update already')
    const response = await ports.updates.download(release.file, signal)
    try {
      await ports.updates.receive(hostId, Readable.from(verified(response, release), { objectMode: false }), {
        signal,
        progress: (done, total) => progress(done, total, 'bytes'),
        accept({ version }) {
          if (version !== release.version)
            throw failed(`The server sent version ${version} instead of version ${release.version}.`)
        },
      })
    } finally {
      response.destroy()
      // Cancelling ends the download too, which is no failure of the server.
      signal.throwIfAborted()
    }
  }

  const install = async (requestor: Requestor, { signal }: TaskContext): Promise<void> => {
    const { id } = await ports.updates.install(hostId, false, requestor)
    // When the service stops instead, the installation continues.
    const cancel = () => signal.reason === CANCELLED && tasks.cancel(id)
    signal.addEventListener('abort', cancel)
    const { status, error } = await tasks.wait(id).finally(() => signal.removeEventListener('abort', cancel))
    if (status === 'succeeded') return
    signal.throwIfAborted()
    throw refused(error?.message ?? 'The installation was cancelled.')
  }

  const requireReady = async (
    version: string,
    isCluster: boolean,
    choices: Omit<FeedInstallRequest, 'version'>,
  ): Promise<void> => {
    const { running, next } = await ports.updates.get(hostId)
    if (compareVersions(version, running) <= 0) {
      const advice = isCluster ? ' Start the update on a host that runs an older version.' : ''
      throw refused(`This host runs version ${running} already.${advice}`)
    }
    if (isCluster) return await ports.rolling.requireReady(version, choices)
    if (next === version) throw refused(`Version ${version} is installed. Restart the host to run it.`)
  }

  return async ({ version, ...choices }, requestor) => {
    const release = await feed.release(version)
    const isCluster = (await ports.cluster.get()).members.length > 1
    await requireReady(version, isCluster, choices)
    const title = `${isCluster ? 'Download' : 'Download and install'} version ${version}`
    const spec = { kind: 'update-feed.install', title, targets: [], cancellable: true }
    return await tasks.start({ ...spec, requestor: requestor.name }, async context => {
      await download(release, context)
      if (!isCluster) return await install(requestor, context)
      await ports.rolling.begin({ update: true, ...choices }, requestor)
      context.log('The rolling update has started')
    })
  }
}
