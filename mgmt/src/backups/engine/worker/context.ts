import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { createPace } from '../../../core/lib/pace.ts'
import { listNames, makeDirectory, modifiedAt, readText, removeTree, replaceFile } from '../../../system/files/files.ts'
import type { Backend, Traffic } from '../backends/backend.ts'
import { backendAt } from '../backends/location.ts'
import type { Repository } from '../engine.driver.ts'
import { failureOf } from '../failure.rules.ts'
import { BlobIndex } from '../repository/blob-index.ts'
import { lockShared, requireAccess, type SharedLock } from '../repository/lock.ts'
import { OpenRepository } from '../repository/repository.ts'
import { locationHash, type ServiceCalls, type WorkerRequest } from './protocol.ts'
import { withEndedRuns } from './restic-runs.ts'
import { type LostFile, lostFileOf, type SpareFiles, sparesOf, withSpare } from './spare-files.ts'

const PROGRESS_MS = 500
/** The caches of targets that were removed are deleted after this time. */
const UNUSED_MS = 45 * 86_400_000

/** An export has no connection to the service, and only logs. */
type Connection = Pick<ServiceCalls, 'log'> & Partial<ServiceCalls> & { signal: AbortSignal }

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
    const pace = createPace(() => request.bytesPerSecond ?? 0, this.signal)
    this.traffic = { signal: this.signal, pace, isProbe: request.call === 'probe' }
  }

  /** The same for a second repository, whose key the service does not keep. */
  for(repository: Repository): WorkerContext {
    const { unlocked: _, ...connection } = this.connection
    return new WorkerContext({ ...this.request, repository, unlocked: undefined }, connection)
  }

  readonly log = (message: string): void => this.connection.log(message)

  progress(done: number, total: number, unit: 'steps' | 'bytes'): void {
    if (total === 0 || (done < total && performance.now() - this.progressAt < PROGRESS_MS)) return
    this.progressAt = performance.now()
    this.connection.progress?.(done, total, unit)
  }

  async afterRead(): Promise<void> {
    await this.connection.afterRead?.()
    this.signal.throwIfAborted()
  }

  backend(): Promise<Backend> {
    return backendAt(this.request.repository.location, this.traffic)
  }

  async open(backend?: Backend): Promise<OpenRepository> {
    const { repository, unlocked } = this.request
    const opened = await OpenRepository.open(backend ?? (await this.backend()), repository.passphrase, unlocked)
    this.connection.unlocked?.(opened.unlocked)
    // The date renews them daily, so that they are not taken for an unused cache.
    const spares = { files: sparesOf(opened), date: new Date().toDateString() }
    if (!isDeepStrictEqual(await this.spares().read(), spares)) await this.spares().write(spares)
    return opened
  }

  /** Like `open`, but this host's copy stands in for a config or key file that is damaged or missing. */
  async openDamaged(): Promise<{ repository: OpenRepository; lostFile?: LostFile }> {
    const backend = await this.backend()
    try {
      return { repository: await this.open(backend) }
    } catch (error) {
      const mayBeLost = ['damaged', 'no_repository', 'foreign'].includes(failureOf(error) ?? '')
      const lostFile = mayBeLost ? await lostFileOf(backend, (await this.spares().read())?.files ?? {}) : undefined
      if (lostFile === undefined) throw error
      return { repository: await this.open(withSpare(backend, lostFile)), lostFile }
    }
  }

  requireAccess(repository: OpenRepository, access: 'shared' | 'exclusive'): Promise<void> {
    return withEndedRuns(this.request, ended => requireAccess(repository, access, ended))
  }

  lockShared(repository: OpenRepository): Promise<SharedLock> {
    return withEndedRuns(this.request, ended => lockShared(repository, { ended }))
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
  cached<T>(repository: { id: string }, name: string) {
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

  /** By location, because the id of a repository is in its config. */
  private spares() {
    return this.cached<{ files: SpareFiles; date: string }>({ id: 'any repository' }, 'spare-files')
  }

  private async cacheOf({ id }: { id: string }): Promise<string> {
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
