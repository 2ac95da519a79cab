import { retryDelayMs } from './delivery.rules.ts'
import { truncated } from './message.rules.ts'
import type { Mail, Undelivered } from './sent-log.schema.ts'

/** Emails that some recipients have received and others have not. Only the others get them again. Pure. */

export interface Outcome {
  /** Why the message has not reached everyone, for users. */
  error: string | null
  /** The recipients whom the mail server has asked to try later; present when it has ruled on each recipient. */
  deferred?: string[]
  /** The part of `error` that is about recipients who were refused permanently. */
  rejection?: string
  /** At least one recipient has received the message. */
  isSent: boolean
}

const RETRY_FOR_MS = 86_400_000
/** Together they bound the size of the sent log. */
const [MAX_MAILS, MAX_CHARACTERS] = [20, 8_000]

/** The entries for an email after an attempt, or none when everyone has it. `scale` shortens the delay in tests. */
export function afterAttempt(mail: Mail | Undelivered, outcome: Outcome, now: number, scale: number): Undelivered[] {
  if (outcome.error === null) return []
  const { since, attempts } = 'failure' in mail ? mail.failure : { since: new Date(now).toISOString(), attempts: 0 }
  const to = now - Date.parse(since) < RETRY_FOR_MS ? (outcome.deferred ?? mail.to) : []
  const retryAt = new Date(now + retryDelayMs(attempts + 1) * scale).toISOString()
  const failure = { message: outcome.error, since, attempts: attempts + 1, retryAt }
  const final = (message: string) => ({
    ...mail,
    id: `${mail.id}-final`,
    to: [],
    text: '',
    failure: { ...failure, message, retryAt: since },
  })
  if (to.length === 0) return [final(outcome.error)]
  const retried = { ...mail, to, text: truncated(mail.text, MAX_CHARACTERS), failure }
  return outcome.rejection ? [retried, final(outcome.rejection)] : [retried]
}

/** The outcome of a new email replaces the failures that are no longer retried. */
export const withNewest = (before: readonly Undelivered[], newest: readonly Undelivered[]): Undelivered[] =>
  [...before.filter(({ id, to }) => to.length > 0 && id !== newest[0]?.id), ...newest].slice(-MAX_MAILS)

/** Drops the recipients that an edit of the channel has removed, and the final failures from before that edit. */
export const stillRelevant = (all: readonly Undelivered[], recipients: readonly string[], editedAt: string) =>
  all
    .map(mail => ({ ...mail, to: mail.to.filter(address => recipients.includes(address)) }))
    .filter(({ to, failure }) => to.length > 0 || failure.since > editedAt)
