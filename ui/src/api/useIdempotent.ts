import { useRef } from 'react'
import { toFailure } from './errors.ts'

/**
 * Gives the requests of a form their idempotency keys. Only the same request after a lost response keeps its key, so that
 * it creates nothing twice. After any response, the next one is a new attempt.
 */
export function useIdempotent() {
  const lost = useRef<{ request: string; key: string }>(undefined)
  return async <Body, Result>(body: Body, send: (body: Body, key: string) => Promise<Result>): Promise<Result> => {
    const request = JSON.stringify(body)
    const key = lost.current?.request === request ? lost.current.key : crypto.randomUUID()
    lost.current = undefined
    try {
      return await send(body, key)
    } catch (error) {
      if (toFailure(error).code === 'network') lost.current = { request, key }
      throw error
    }
  }
}
