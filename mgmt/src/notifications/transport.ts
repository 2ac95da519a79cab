import { NO_PROXY, type ProxyPort } from '../core/web/proxy.port.ts'
import { serverOf } from './channel.rules.ts'
import type { ChannelConfig } from './channel.schema.ts'
import type { Message } from './message.rules.ts'
import { sendOverHttp } from './transport.http.ts'
import { sendOverSmtp } from './transport.smtp.ts'

const DEADLINE_MS = 20_000

/** Resolves with null when the server has accepted the message, otherwise with the reason, for users. */
export type Transport = (config: ChannelConfig, message: Message, signal: AbortSignal) => Promise<string | null>

export const createTransport =
  (proxies: ProxyPort): Transport =>
  async (config, message, closing) => {
    const { email, url, useProxy } = config
    const late = new AbortController()
    setTimeout(() => late.abort(), DEADLINE_MS).unref()
    const options = { proxies: useProxy ? proxies : NO_PROXY, signal: AbortSignal.any([closing, late.signal]) }
    try {
      if (email !== null) await sendOverSmtp({ ...config, email }, message, options)
      else if (url !== null) await sendOverHttp({ ...config, url }, message, options)
      return null
    } catch (error) {
      if (late.signal.aborted) return `${serverOf(config)} is not responding.`
      return error instanceof Error ? error.message : String(error)
    }
  }
