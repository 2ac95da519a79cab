import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import { start } from '../exec.ts'
import { failureIn, VirshError } from './virsh-error.ts'
import { parseEventLine, type VirshEvent } from './virsh-output.ts'

const MAX_ERROR_LENGTH = 2_000

/**
 * Events of all domains, from `virsh event`. The first is `connected`: what happened before it was missed. Ends when
 * `signal` is aborted, or with the connection, as at a restart of libvirtd. Throws when it cannot connect.
 */
export async function* virshEvents(uri: string, signal: AbortSignal): AsyncGenerator<VirshEvent | 'connected'> {
  // virsh flushes each event. The keepalive detects a libvirtd that hangs.
  const args = ['--quiet', '--keepalive-interval', '10', '--connect', uri, 'event', '--all', '--loop', '--timestamp']
  const child = start('virsh', args, { signal })
  const closed = once(child, 'close').catch(() => {})
  child.on('error', () => {})
  let stderr = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-MAX_ERROR_LENGTH)
  })
  // Read from the start: an iterator that is created after virsh has ended would wait for ever.
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  // virsh does not report when it is registered, so `connected` follows the start after a moment. Changes in between
  // are seen by the reader's refresh or reported as events.
  const registered = Promise.race([closed.then(() => false), delay(300, true, { signal }).catch(() => false)])
  try {
    if (await registered) yield 'connected'
    for await (const line of lines) {
      const event = parseEventLine(line)
      if (event !== undefined) yield event
    }
  } finally {
    child.kill('SIGTERM')
    await closed
  }
  if (signal.aborted || (await registered)) return
  throw failureIn(stderr)?.of('event') ?? new VirshError('event', 'virsh ended at once', true)
}
