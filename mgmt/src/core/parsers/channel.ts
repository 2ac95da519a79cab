import type { start } from '../../system/exec.ts'
import { linesOf } from '../../system/lines.ts'
import { MAX_LINE_BYTES } from './protocol.ts'

/** A connection to whatever runs the parsers. It takes one request at a time, and is useless after a failure. */
export interface Channel {
  exchange(line: string): Promise<string>
  close(): void
}

export interface Deadlines {
  /** For the process to report that it is ready. */
  startMs: number
  /** For each reply. */
  replyMs: number
}

/** Starts a process that writes one line when it is ready, and then one for each line that it reads. */
export function openProcess(
  launch: (signal: AbortSignal) => ReturnType<typeof start>,
  { startMs, replyMs }: Deadlines,
): Channel {
  const stop = new AbortController()
  const child = launch(stop.signal)
  let messages = ''
  const note = (text: unknown) => {
    messages = `${messages}${text}`.slice(-2000)
  }
  child.on('error', note).stderr.on('data', note)
  const closed = new Promise(resolve => child.once('close', resolve))
  const lines = linesOf(child.stdout, MAX_LINE_BYTES)

  const nextLine = async (deadlineMs: number): Promise<string> => {
    const late = Promise.withResolvers<never>()
    const timer = setTimeout(
      () => late.reject(new Error(`the parser did not reply within ${deadlineMs} ms`)),
      deadlineMs,
    )
    try {
      const { done, value } = await Promise.race([lines.next(), late.promise])
      if (!done) return value
      await Promise.race([closed, late.promise])
      throw new Error(`the parser has ended (${child.signalCode ?? `exit code ${child.exitCode}`}): ${messages}`)
    } finally {
      clearTimeout(timer)
    }
  }

  let ready: Promise<unknown> | undefined
  return {
    async exchange(line) {
      ready ??= nextLine(startMs)
      await ready
      child.stdin.write(`${line}\n`)
      return await nextLine(replyMs)
    },
    close() {
      stop.abort()
      child.stdout.destroy()
    },
  }
}
