import { monitorEventLoopDelay } from 'node:perf_hooks'
import { Readable } from 'node:stream'
import { z } from 'zod'
import { testApp } from '../../mgmt/src/testing/app.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'

const BYTES = sized(512, 8) * 1024 ** 2
/** What the socket of a worker delivers at a time. */
const PIECE = Buffer.alloc(64 * 1024)
const STREAM = { name: 'bench.stream', request: z.null(), response: z.null() }

async function start(host: string) {
  const site = await testApp({ host, tls: true })
  const address = await site.app.listen({ host: '127.0.0.1', port: 0 })
  const post = async (path: string, body: object) =>
    (await site.send('POST', `/api/v1${path}`, await site.token('administrator'), body)).json()
  return { address, post, link: site.deps.features.sites.service, [Symbol.asyncDispose]: site.close }
}

/** What the bytes of replicas cost the services that pass them on. Both run in this process. */
export async function benchSiteStream(): Promise<Figure> {
  await using hub = await start('hub')
  await using edge = await start('edge')
  const { code } = await hub.post('/sites/actions/make-code', {})
  const { id } = await edge.post('/sites', { address: hub.address, code })
  const pieces = Readable.from(Array.from({ length: BYTES / PIECE.length }, () => PIECE))
  hub.link.handleStream(STREAM, async () => ({ response: null, use: stream => pieces.pipe(stream.resume()) }))
  const { stream } = await edge.link.openStream(id, STREAM, null)

  const stalls = monitorEventLoopDelay({ resolution: 1 })
  const [since, before] = [performance.now(), process.cpuUsage()]
  let received = 0
  stalls.enable()
  for await (const piece of stream) received += piece.length
  stalls.disable()
  if (received !== BYTES) throw new Error(`${received} of ${BYTES} bytes have arrived`)
  const { user, system } = process.cpuUsage(before)
  const rate = BYTES / 1024 ** 2 / ((performance.now() - since) / 1000)
  const note = `both services in one process, at ${rate.toFixed(0)} MiB/s; its event loop was late by ${(stalls.percentile(99) / 1e6).toFixed(1)} ms at p99`
  const what = 'a bulk stream through a link: CPU time of both ends'
  return figure(
    { key: 'siteStreamCpu', what, goal: 'none stated', unit: 's/GiB', note },
    (user + system) / 1e6 / (BYTES / 1024 ** 3),
    null,
  )
}
