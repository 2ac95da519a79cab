import { ApiError } from '../../core/api/errors.ts'

/** Methods that do not access the pool. */
const WITHOUT_POOL: ReadonlySet<PropertyKey> = new Set([
  'volumePath',
  'currentFile',
  'rootPath',
  'imagePath',
  'statePath',
  'admit',
])
/** Returns a stream instead of a promise. */
const SYNCHRONOUS: ReadonlySet<PropertyKey> = new Set(['streamUpload'])
/** Read-only calls: the caller gets the reason as soon as the pool is offline, although the call itself may hang. */
const READS: ReadonlySet<PropertyKey> = new Set([
  ...['volumeInfo', 'listVolumeIds', 'listImageIds', 'listUploadIds', 'findVolumes', 'uploadOffset', 'sizeOfUpload'],
  ...['diskImage', 'list', 'behind', 'stateBytes', 'hasState', 'listStates', 'listDumps', 'findDump'],
])

/** The first attempt to connect a pool has not ended, so nothing has failed yet. */
export class ConnectingError extends ApiError {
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
    this.#problem = problem
    if (problem !== undefined) for (const reject of this.#waiting) reject(problem)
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

/**
 * The same driver, without waiting for an offline pool: calls that would access it fail at once with the reason. Work
 * that has started continues when the pool is back.
 */
export function guarded<T extends object>(driver: T, presence: Availability): T {
  return new Proxy(driver, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name)
      if ((name === 'layers' || name === 'tracking') && typeof value === 'object' && value !== null)
        return guarded(value, presence)
      if (typeof value !== 'function' || WITHOUT_POOL.has(name)) return value
      return (...args: unknown[]) => {
        const { problem } = presence
        if (problem === undefined) {
          const result: unknown = Reflect.apply(value, target, args)
          return READS.has(name) ? presence.whileOnline(Promise.resolve(result)) : result
        }
        if (SYNCHRONOUS.has(name)) throw problem
        return Promise.reject(problem)
      }
    },
  })
}
