import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import { start } from '../exec.ts'
import { parseEventLine, type VirshEvent } from './virsh-output.ts'

const FIRST_PAUSE_MS = 250
const LONGEST_PAUSE_MS = 10_000
/** After this time a stream counts as stable, and the next delay is short again. */
const STABLE_AFTER_MS = 30_000

/**
 * Events of all domains, from `virsh event`, which is restarted whenever it ends (after a restart of libvirtd).
 * `connected` is emitted at the start and after each reconnection, because earlier events were missed; `lost` when a
 * connection ended. Ends when `signal` is aborted.
 */
export async function* virshEvents(
  uri: string,
  signal: AbortSignal,
): AsyncGenerator<VirshEvent | 'connected' | 'lost'> {
  let pause = FIRST_PAUSE_MS
  while (!signal.aborted) {
    const began = Date.now()
    yield* oneStream(uri, signal)
    if (signal.aborted) return
    yield 'lost'
    pause = Date.now() - began > STABLE_AFTER_MS ? FIRST_PAUSE_MS : Math.min(pause * 2, LONGEST_PAUSE_MS)
    await delay(pause, undefined, { signal }).catch(() => {})
  }
}

async function* oneStream(uri: string, signal: AbortSignal): AsyncGenerator<VirshEvent | 'connected'> {
  // virsh flushes each event. The keepalive detects a libvirtd that hangs.
  const args = ['--quiet', '--keepalive-interval', '10', '--connect', uri, 'event', '--all', '--loop', '--timestamp']
  const child = start('virsh', args, { signal })
  const closed = once(child, 'close').catch(() => {})
  child.on('error', () => {})
  child.stderr.resume()
  // Read from the start: an iterator that is created after virsh has ended would wait for ever.
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  // virsh does not report when it is registered, so `connected` follows the start after a moment. Changes in between
  // are seen by the reader's refresh or reported as events.
  const registered = Promise.race([closed.then(() => false), delay(300, true, { signal }).catch(() => false)])
  try {
    if (!(await registered)) return
    yield 'connected'
    for await (const line of lines) {
      const event = parseEventLine(line)
      if (event !== undefined) yield event
    }
  } finally {
    child.kill('SIGTERM')
    await closed
  }
}
