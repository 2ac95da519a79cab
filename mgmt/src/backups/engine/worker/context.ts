import { join } from 'node:path'
import { createPace } from '../../../core/lib/pace.ts'
import { listNames, makeDirectory, modifiedAt, readText, removeTree, replaceFile } from '../../../system/files/files.ts'
import type { Backend, Traffic } from '../backends/backend.ts'
import { directoryBackend } from '../backends/directory.ts'
import { s3Backend } from '../backends/s3.ts'
import type { Repository } from '../engine.driver.ts'
import { BlobIndex } from '../repository/blob-index.ts'
import { OpenRepository } from '../repository/repository.ts'
import { locationHash, type Report, type WorkerRequest } from './protocol.ts'

const PROGRESS_MS = 500
/** The caches of targets that were removed are deleted after this time. */
const UNUSED_MS = 45 * 86_400_000

interface Connection {
  signal: AbortSignal
  report(report: Report): void
  /** Resolves when the service lets a backup go on, or cancels it. */
  confirmed: Promise<unknown>
}

/** What the calls of a worker use: its repository, that repository's cache on this host, and the service. */
export class WorkerContext {
  readonly request: WorkerRequest
  readonly signal: AbortSignal
  readonly traffic: Traffic
  private readonly connection: Connection
  private progressAt = Number.NEGATIVE_INFINITY
  private indexDirectory: string | undefined

  constructor(request: WorkerRequest, connection: Connection) {
    this.request = request
    this.connection = connection
    this.signal = connection.signal
    this.traffic = { signal: this.signal, pace: createPace(() => request.bytesPerSecond ?? 0, this.signal) }
  }

  /** The same for a second repository, whose key the service does not keep. */
  for(repository: Repository): WorkerContext {
    const report = (each: Report) => each.type !== 'unlocked' && this.connection.report(each)
    return new WorkerContext({ ...this.request, repository, unlocked: undefined }, { ...this.connection, report })
  }

  readonly log = (message: string): void => this.connection.report({ type: 'log', message })

  progress(done: number, total: number, unit: 'steps' | 'bytes'): void {
    if (total === 0 || (done < total && performance.now() - this.progressAt < PROGRESS_MS)) return
    this.progressAt = performance.now()
    this.connection.report({ type: 'progress', done, total, unit })
  }

  async afterRead(): Promise<void> {
    this.connection.report({ type: 'read' })
    await this.connection.confirmed
    this.signal.throwIfAborted()
  }

  async backend(): Promise<Backend> {
    const { location } = this.request.repository
    return location.type === 's3'
      ? await s3Backend(location, this.traffic)
      : directoryBackend(location.path, this.traffic)
  }

  async open(): Promise<OpenRepository> {
    const { repository, unlocked } = this.request
    const opened = await OpenRepository.open(await this.backend(), repository.passphrase, unlocked)
    this.connection.report({ type: 'unlocked', unlocked: opened.unlocked })
    return opened
  }

  async openIndex(repository: OpenRepository): Promise<BlobIndex> {
    await this.removeUnusedCaches()
    this.indexDirectory = await this.cacheOf(repository)
    const index = new BlobIndex(repository, join(this.indexDirectory, 'index.db'))
    await index.refresh(this.log)
    return index
  }

  /** The next worker loads the index from the repository again. */
  async discardIndex(): Promise<void> {
    if (this.indexDirectory !== undefined) await removeTree(this.indexDirectory)
  }

  /** A value in the cache. It only saves requests, so failing to read or write it is not an error. */
  cached<T>(repository: OpenRepository, name: string) {
    const path = async () => join(await this.cacheOf(repository), `${name}.json`)
    return {
      read: (): Promise<T | undefined> =>
        path()
          .then(readText)
          .then(text => JSON.parse(text ?? ''))
          .catch(() => undefined),
      write: (value: T) =>
        path()
          .then(file => replaceFile(file, JSON.stringify(value), 0o600))
          .catch(() => {}),
    }
  }

  private async cacheOf({ id }: OpenRepository): Promise<string> {
    const directory = join(this.request.cacheDirectory, locationHash(this.request.repository, id))
    await makeDirectory(directory, 0o700)
    return directory
  }

  private async removeUnusedCaches(): Promise<void> {
    for (const name of await listNames(this.request.cacheDirectory)) {
      const path = join(this.request.cacheDirectory, name)
      if (Date.now() - ((await modifiedAt(path)) ?? Date.now()) > UNUSED_MS) await removeTree(path)
    }
  }
}
