import { ApiError } from '../../core/api/errors.ts'
import { intercepting } from './pool.calls.ts'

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
  return intercepting(driver, (_name, result) => result.catch(rename))
}
