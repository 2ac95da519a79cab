import { connect, type TLSSocket } from 'node:tls'
import { threadMicroseconds } from './cpu-time.ts'

export interface Target {
  host: string
  port: number
  /** Request target, for example `/api/v1/vms?limit=1000`. */
  path: string
  headers: Record<string, string>
}

export interface LoadResult {
  requests: number
  seconds: number
  perSecond: number
  /** Milliseconds. */
  p50: number
  p95: number
  p99: number
}

/** The value below which `share` (0 to 1) of the sorted numbers lie. */
export function quantile(sorted: readonly number[], share: number): number {
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN
}

/** Length of the response that starts with `data`, or undefined until its head is complete. Throws unless it is a 200. */
function responseLength(data: Buffer): number | undefined {
  const end = data.indexOf('\r\n\r\n')
  if (end < 0) return undefined
  const head = data.toString('latin1', 0, end)
  if (!head.startsWith('HTTP/1.1 200 ')) throw new Error(`unexpected response: ${head.split('\r\n')[0]}`)
  const length = /\r\ncontent-length: (\d+)/i.exec(head)?.[1]
  if (length === undefined) throw new Error('the response states no length')
  return end + 4 + Number(length)
}

function open(target: Target): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const options = { host: target.host, port: target.port, rejectUnauthorized: false, ALPNProtocols: ['http/1.1'] }
    const socket = connect(options, () => resolve(socket))
    socket.once('error', reject)
    socket.setNoDelay(true)
  })
}

/**
 * One connection that sends a request, waits for the complete response, and repeats that until the clock shows
 * `stopAt`. Returns the milliseconds of each.
 */
async function ask(target: Target, stopAt: number, clock = () => performance.now()): Promise<number[]> {
  const headers = Object.entries({ host: `${target.host}:${target.port}`, ...target.headers })
  const lines = headers.map(([name, value]) => `${name}: ${value}\r\n`).join('')
  const request = Buffer.from(`GET ${target.path} HTTP/1.1\r\n${lines}\r\n`)
  const socket = await open(target)
  try {
    return await new Promise((resolve, reject) => {
      const times: number[] = []
      let head: Buffer | undefined
      let length: number | undefined
      let received = 0
      let sentAt = clock()
      socket.on('error', reject)
      socket.on('close', () => reject(new Error('the server closed the connection')))
      socket.on('data', (chunk: Buffer) => {
        received += chunk.length
        // The body is only counted: joining its pieces as they arrive would take longer than the server needs.
        if (length === undefined) {
          head = head === undefined ? chunk : Buffer.concat([head, chunk])
          try {
            length = responseLength(head)
          } catch (error) {
            return reject(error)
          }
        }
        if (length === undefined || received < length) return
        const now = clock()
        times.push(now - sentAt)
        if (now >= stopAt) return resolve(times)
        head = undefined
        length = undefined
        received = 0
        sentAt = now
        socket.write(request)
      })
      socket.write(request)
    })
  } finally {
    socket.destroy()
  }
}

/**
 * Milliseconds of processor time that the process `pid`, or several together, need for each request, sorted, without
 * background threads: other work on the computer hardly changes it. Ends after `ms` of them.
 */
export async function cpuTimes(target: Target, pid: number | readonly number[], ms: number): Promise<number[]> {
  const clock = () => [pid].flat().reduce((sum, each) => sum + threadMicroseconds(each), 0) / 1000
  return (await ask(target, clock() + ms, clock)).sort((a, b) => a - b)
}

/** `connections` clients that each keep one request in flight for `seconds`. */
export async function load(target: Target, connections: number, seconds: number): Promise<LoadResult> {
  const started = performance.now()
  const stopAt = started + seconds * 1000
  const all = await Promise.all(Array.from({ length: connections }, () => ask(target, stopAt)))
  const took = (performance.now() - started) / 1000
  const times = all.flat().sort((a, b) => a - b)
  return {
    requests: times.length,
    seconds: took,
    perSecond: times.length / took,
    p50: quantile(times, 0.5),
    p95: quantile(times, 0.95),
    p99: quantile(times, 0.99),
  }
}
