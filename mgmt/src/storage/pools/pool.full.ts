import { ApiError } from '../../core/api/errors.ts'

/** A driver's report that its pool has run out of space. It does not know the name of the pool. */
export class PoolFull extends ApiError {
  constructor(cause?: unknown, subject = 'The pool') {
    super('no_space', `${subject} is full. Add capacity, or delete unused images or volumes.`, { cause })
  }
}

/** The same driver, whose `PoolFull` says which pool it is: an operation may write to several. */
export function namingPool<T extends object>(driver: T, nameOf: () => string): T {
  const rename = (error: unknown): never => {
    throw error instanceof PoolFull ? new PoolFull(error.cause, `The pool "${nameOf()}"`) : error
  }
  return new Proxy(driver, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name)
      if (name === 'layers') return namingPool(value as object, nameOf)
      if (typeof value !== 'function') return value
      return (...args: unknown[]) => {
        const result: unknown = Reflect.apply(value, target, args)
        return result instanceof Promise ? result.catch(rename) : result
      }
    },
  })
}
