const PATH = '/.well-known/acme-challenge/'
const TOKEN = /^[A-Za-z0-9_-]{1,256}$/

/** Responses for ACME servers that verify the host's names over plain HTTP (challenge http-01). */
export interface Challenges {
  put(token: string, response: string): void
  /** Removes it; returns how often it was requested. */
  remove(token: string): number
  /** The response for this path; undefined when no challenge is pending there. */
  response(path: string): string | undefined
}

/** Only holds responses while an order is pending. */
export function createChallenges(): Challenges {
  const pending = new Map<string, { response: string; requests: number }>()
  return {
    put(token, response) {
      if (!TOKEN.test(token)) throw new Error('the CA sent an invalid token')
      pending.set(token, { response, requests: 0 })
    },
    remove(token) {
      const requests = pending.get(token)?.requests ?? 0
      pending.delete(token)
      return requests
    },
    response(path) {
      const found = path.startsWith(PATH) ? pending.get(path.slice(PATH.length)) : undefined
      if (found !== undefined) found.requests += 1
      return found?.response
    },
  }
}

/** URL that an ACME server requests. */
export const challengeUrl = (name: string, token: string): string => `http://${name}${PATH}${token}`
