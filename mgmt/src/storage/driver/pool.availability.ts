import type { ApiError } from '../../core/api/errors.ts'
import { asNotReady, StorageNotReady } from '../not-ready.rules.ts'

/** Methods that do not access the pool. */
const WITHOUT_POOL: ReadonlySet<PropertyKey> = new Set([
  'volumePath',
  'currentFile',
  'rootPath',
  'imagePath',
  'statePath',
  'admit',
])
/** Objects with further methods. */
const PARTS: ReadonlySet<PropertyKey> = new Set(['layers', 'tracking', 'claims'])
/** Returns a stream instead of a promise. */
const SYNCHRONOUS: ReadonlySet<PropertyKey> = new Set(['streamUpload'])
/** Read-only calls: the caller gets the reason as soon as the pool is offline, although the call itself may hang. */
const READS: ReadonlySet<PropertyKey> = new Set([
  ...['volumeInfo', 'listVolumeIds', 'listImageIds', 'listUploadIds', 'findVolumes', 'uploadOffset', 'sizeOfUpload'],
  ...['diskImage', 'list', 'behind', 'stateBytes', 'hasState', 'listStates', 'listDumps', 'findDump', 'listOtherFiles'],
  'canCopyInstantly',
])

/** The first attempt to connect a pool has not ended, so nothing has failed yet. */
export class ConnectingError extends StorageNotReady {
  constructor() {
    super('unavailable', 'The pool is being connected. Try again in a few seconds.')
  }
}

/** Tracks whether a pool is online, and the calls that are waiting on it. */
export class Availability {
  #problem: ApiError | undefined = new ConnectingError()
  readonly #waiting = new Set<(reason: ApiError) => void>()

  /** Why the pool is offline; undefined while it is online. */
  get problem(): ApiError | undefined {
    return this.#problem
  }

  /** Sets the problem. True when that is a change. */
  note(problem: ApiError | undefined): boolean {
    const isChange = problem?.message !== this.#problem?.message
    this.#problem = problem && asNotReady(problem)
    if (this.#problem !== undefined) for (const reject of this.#waiting) reject(this.#problem)
    return isChange
  }

  /** The result of `work`, unless the pool goes offline first. */
  async whileOnline<T>(work: Promise<T>): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    this.#waiting.add(reject)
    work.then(resolve, reject)
    return await promise.finally(() => this.#waiting.delete(reject))
  }
}

/** A pool can report its space, and so be online, while it opens no files: an NFS server does so in its grace period. */
function explainTimeout(error: unknown): never {
  if (!(error instanceof Error && 'timedOut' in error && error.timedOut)) throw error
  throw new StorageNotReady('unavailable', 'The pool did not respond in time. Try again in a moment.', { cause: error })
}

/**
 * The same driver, without waiting for an offline pool: calls that would access it fail at once with the reason. Work
 * that has started continues when the pool is back.
 */
export function failingFast<T extends object>(driver: T, presence: Availability): T {
  return new Proxy(driver, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name)
      if (PARTS.has(name) && typeof value === 'object' && value !== null) return failingFast(value, presence)
      if (typeof value !== 'function' || WITHOUT_POOL.has(name)) return value
      return (...args: unknown[]) => {
        const { problem } = presence
        if (problem === undefined) {
          const result: unknown = Reflect.apply(value, target, args)
          if (READS.has(name)) return presence.whileOnline(Promise.resolve(result)).catch(explainTimeout)
          return name === 'connect' ? Promise.resolve(result).catch(explainTimeout) : result
        }
        if (SYNCHRONOUS.has(name)) throw problem
        return Promise.reject(problem)
      }
    },
  })
}
