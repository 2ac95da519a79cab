import { setTimeout as pause } from 'node:timers/promises'
import type { Answers } from '../answers.schema.ts'

const ANSWER_MS = 10_000
/** The result is retried for longer: an installation that is refused immediately may end before the network is up. */
const RESULT_MS = 60_000
const RETRY_MS = 2_000

/** The reports about an unattended installation. */
export interface Report {
  event: 'started' | 'progress' | 'succeeded' | 'failed'
  /** Of the installed version; null when the medium or the disks could not be read. */
  version: string | null
  hostName: string | null
  /** Of the selected disk; null when none was selected. */
  serial: string | null
  percent: number
  message: string
}

type Webhook = NonNullable<Answers['webhook']>

/**
 * Calls the webhook of the answer file, if there is one; repeats the result until it is accepted. Never rejects,
 * because a webhook that does not respond must not stop an installation. Resolves with the error.
 */
export async function report(
  { webhook }: Pick<Answers, 'webhook'>,
  body: Report,
  { resultMs = RESULT_MS, retryMs = RETRY_MS }: { resultMs?: number; retryMs?: number } = {},
): Promise<string | undefined> {
  if (webhook === undefined) return undefined
  const isResult = body.event === 'succeeded' || body.event === 'failed'
  const deadline = Date.now() + (isResult ? resultMs : 0)
  for (;;) {
    const problem = await tell(webhook, body)
    if (problem === undefined || Date.now() + retryMs > deadline) return problem
    await pause(retryMs)
  }
}

async function tell({ url, token }: Webhook, body: Report): Promise<string | undefined> {
  try {
    const answer = await fetch(url, {
      method: 'POST',
      headers: {
        'content-type': 'application/json',
        ...(token === undefined ? {} : { authorization: `Bearer ${token.reveal()}` }),
      },
      body: JSON.stringify(body),
      redirect: 'error',
      signal: AbortSignal.timeout(ANSWER_MS),
    })
    return answer.ok ? undefined : `the webhook responded with ${answer.status}`
  } catch (error) {
    const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error
    return `the webhook could not be reached: ${cause instanceof Error ? cause.message : String(cause)}`
  }
}
