import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { ProxyPort } from '../../core/web/proxy.port.ts'
import { type AccountRequest, useAccount } from './acme.account.ts'
import { challengeUrl } from './acme.challenges.ts'
import type { OrderHooks, OrderRequest } from './acme.driver.ts'
import { AcmeRefusal, type AcmeSession, openSession, Problem, parseResponse } from './acme.session.ts'
import { createTransport } from './acme.transport.ts'
import type { AccountKey } from './jws.ts'

const Challenge = z.looseObject({
  type: z.string(),
  url: z.string(),
  token: z.string().optional(),
  error: Problem.optional(),
})
const Authorization = z.looseObject({
  status: z.string(),
  identifier: z.looseObject({ value: z.string() }),
  challenges: z.array(Challenge),
})
type Authorization = z.infer<typeof Authorization>
const Order = z.looseObject({
  status: z.string(),
  authorizations: z.array(z.string()).max(100),
  finalize: z.string(),
  certificate: z.string().optional(),
  error: Problem.optional(),
})

/** Time limit for a step of the ACME server. */
const STEP_MS = 180_000
const [FIRST_PAUSE_MS, LONGEST_PAUSE_MS] = [500, 10_000]

/** Polls until the resource is no longer pending or processing. */
async function untilFinished<T extends { status: string }>(
  session: AcmeSession,
  url: string,
  schema: z.ZodType<T>,
  { waiting, what, signal }: { waiting: readonly string[]; what: string; signal: AbortSignal },
): Promise<T> {
  const deadline = performance.now() + STEP_MS
  for (let pause = FIRST_PAUSE_MS; ; pause = Math.min(pause * 2, LONGEST_PAUSE_MS)) {
    const response = await session.post(url, '')
    const found = parseResponse(url, response, schema)
    if (!waiting.includes(found.status)) return found
    if (performance.now() > deadline) {
      throw new ApiError('unavailable', `The CA did not finish ${what} within ${STEP_MS / 1000} s. Try again.`)
    }
    const retryAfterMs = Number(response.headers['retry-after']) * 1000
    await delay(retryAfterMs > 0 ? Math.min(retryAfterMs, LONGEST_PAUSE_MS) : pause, undefined, { signal })
  }
}

/** The server's reason why it could not verify a name, with what this host has seen of the attempt. */
function notProven(url: string, problem: Problem, retryAfterMs: number): AcmeRefusal {
  const seen =
    retryAfterMs === 0
      ? 'No request for it reached this host: the name must resolve to it, and port 80 must be reachable from the CA'
      : `This host responded to ${retryAfterMs === 1 ? 'one request' : `${retryAfterMs} requests`} for it`
  return new AcmeRefusal(`The CA checked ${url}. ${seen}. The CA reports`, problem)
}

async function prove(
  session: AcmeSession,
  url: string,
  key: AccountKey,
  { challenges, signal }: OrderHooks,
): Promise<void> {
  const { status, identifier, challenges: offered } = await session.request(url, '', Authorization)
  if (status === 'valid') return
  const challenge = offered.find(({ type }) => type === 'http-01')
  if (challenge?.token === undefined) {
    const kinds = offered.map(({ type }) => type).join(', ') || 'nothing'
    const text = `The CA offers ${kinds} for ${identifier.value}; this host supports http-01 only.`
    throw new ApiError('unavailable', text)
  }
  const { token } = challenge
  challenges.put(token, key.keyAuthorization(token))
  let retryAfterMs = 0
  let end: Authorization
  try {
    await session.post(challenge.url, {})
    const what = `checking ${identifier.value}`
    end = await untilFinished(session, url, Authorization, { waiting: ['pending', 'processing'], what, signal })
  } finally {
    retryAfterMs = challenges.remove(token)
  }
  if (end.status === 'valid') return
  const error = end.challenges.find(({ type }) => type === 'http-01')?.error ?? Problem.parse({ type: end.status })
  throw notProven(challengeUrl(identifier.value, token), error, retryAfterMs)
}

/**
 * Orders a certificate (RFC 8555, challenge http-01) for a signing request `csr` (PKCS #10, DER). Returns it with its
 * chain, in PEM.
 */
export async function orderCertificate(
  request: OrderRequest,
  context: { key: AccountKey; csr: Buffer; external: AccountRequest['external']; proxies: ProxyPort },
  hooks: OrderHooks,
): Promise<string> {
  const { signal } = hooks
  const { key, csr, external, proxies } = context
  const total = request.names.length + 4
  hooks.step(0, total, `Contacting the CA at ${request.directory}`)
  const session = await openSession(request.directory, key, createTransport(request.ca, proxies, signal))
  await useAccount(session, key, { contact: request.contact, external })
  hooks.step(1, total, `Ordering a certificate for ${request.names.join(', ')}`)
  const identifiers = request.names.map(value => ({ type: 'dns', value }))
  const made = await session.post(session.directory.newOrder, { identifiers })
  const { location } = made.headers
  if (location === undefined)
    throw new ApiError('unavailable', 'The ACME server accepted the order but returned no order URL.')
  const order = parseResponse(location, made, Order)
  for (const [index, authorization] of order.authorizations.entries()) {
    hooks.step(2 + index, total, `The CA is validating name ${index + 1} of ${order.authorizations.length}`)
    await prove(session, authorization, key, hooks)
  }
  hooks.step(total - 2, total, 'All names are validated; the CA is issuing the certificate')
  const wait = { what: 'the order', signal }
  const ready = await untilFinished(session, location, Order, { waiting: ['pending'], ...wait })
  if (ready.status === 'ready') await session.post(order.finalize, { csr: csr.toString('base64url') })
  const done = await untilFinished(session, location, Order, { waiting: ['ready', 'processing'], ...wait })
  if (done.status !== 'valid' || done.certificate === undefined) {
    throw new AcmeRefusal('The CA did not issue a certificate', done.error ?? Problem.parse({ type: done.status }))
  }
  hooks.step(total - 1, total, 'Fetching the certificate')
  return (await session.post(done.certificate, '')).text
}
