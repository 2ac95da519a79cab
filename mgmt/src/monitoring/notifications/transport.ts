import { NO_PROXY, type ProxyPort } from '../../core/web/proxy.port.ts'
import type { ChannelConfig } from '../../model/alerts/channel.schema.ts'
import { serverOf } from './channel.rules.ts'
import { type Message, mailOf } from './message.rules.ts'
import type { Mail } from './sent-log.schema.ts'
import { sendOverHttp } from './transport.http.ts'
import { sendOverSmtp } from './transport.smtp.ts'
import type { Outcome } from './undelivered.rules.ts'

const DEADLINE_MS = 20_000

/** Never rejects. An email channel also takes a `Mail`, for some of its recipients. */
export type Transport = (config: ChannelConfig, message: Message | Mail, signal: AbortSignal) => Promise<Outcome>

export const createTransport =
  (proxies: ProxyPort): Transport =>
  async (config, message, closing) => {
    const { email, url, useProxy } = config
    const late = new AbortController()
    setTimeout(() => late.abort(), DEADLINE_MS).unref()
    const options = { proxies: useProxy ? proxies : NO_PROXY, signal: AbortSignal.any([closing, late.signal]) }
    try {
      if (email !== null)
        return await sendOverSmtp({ ...config, email }, 'to' in message ? message : mailOf(message, email.to), options)
      if (url === null || 'to' in message) throw new Error('This channel cannot send email.')
      await sendOverHttp({ ...config, url }, message, options)
      return { error: null, isSent: true }
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error)
      return { error: late.signal.aborted ? `${serverOf(config)} is not responding.` : reason, isSent: false }
    }
  }
