import { readFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { waitFor } from './until.ts'

/** All output of the first serial port, including escape sequences. */
export async function serialText(log: string): Promise<string> {
  return await readFile(log, 'utf8').catch(() => '')
}

/** Waits for a match in the serial log after character `from`. Rejects after `deadlineMs`. */
export async function waitForText(
  log: string,
  pattern: RegExp,
  deadlineMs: number,
  from = 0,
): Promise<RegExpExecArray> {
  const check = async () => pattern.exec((await serialText(log)).slice(from)) ?? undefined
  return await waitFor(`${pattern} on the serial port`, check, deadlineMs, 500)
}

/** Facts on the appliance's console. */
export interface ConsoleFacts {
  /** SHA-256 of the certificate, `AB:CD:…`. */
  fingerprint: string | undefined
  /** Undefined when the setup is done. */
  setupCode: string | undefined
}

/** Parses the last status text in a serial log. */
export function consoleFacts(log: string): ConsoleFacts {
  const screen = log.slice(Math.max(0, log.lastIndexOf('LimiQuantix ')))
  return {
    fingerprint: /Fingerprint: ((?:[0-9A-F]{2}:){31}[0-9A-F]{2})/.exec(screen)?.[1],
    setupCode: /Setup code: (\S+)/.exec(screen)?.[1],
  }
}

/** The kernel's message, if it has crashed and the host has not shown its status since: it reboots after a crash. */
export function kernelPanic(log: string): string | undefined {
  return /Kernel panic - [^\r\n]+/.exec(log.slice(Math.max(0, log.lastIndexOf('Fingerprint: '))))?.[0]
}

/** The last message about the shutdown of guests, with the seconds that they have. */
export function guestShutdown(log: string): { line: string; seconds: number } | undefined {
  const lines = log.match(/(Waiting up to \d+ s for|Stopping \d+ virtual) [^\r\n]+/g) ?? []
  const line = lines.at(-1)
  const times = lines.map(each => Number(/^Waiting up to (\d+)/.exec(each)?.[1] ?? 0))
  return line === undefined ? undefined : { line, seconds: Math.max(...times) }
}

/** Types into the socket of a serial port. Resolves when the other end has closed it. */
export async function typeInto(path: string, keys: string): Promise<void> {
  const socket = connect(path)
  await new Promise<void>((done, fail) => {
    socket.on('error', fail)
    socket.on('close', () => done())
    // The output is also in the log. Unread data would prevent the socket from closing.
    socket.resume()
    socket.end(keys)
  })
}
