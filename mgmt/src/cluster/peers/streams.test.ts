import { once } from 'node:events'
import { PassThrough } from 'node:stream'
import { text } from 'node:stream/consumers'
import { connect } from 'node:tls'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type TestHost, testCluster } from '../../testing/cluster.ts'
import type { PeerStream } from '../cluster.port.ts'
import { STREAM, streamServer } from './streams.ts'

let cluster: Awaited<ReturnType<typeof testCluster>>
let [alpha, bravo]: TestHost[] = []
const peersOf = (host: TestHost | undefined) => (host ?? expect.fail('no host')).deps.features.cluster.service.peers
const served: PeerStream[] = []

beforeAll(async () => {
  cluster = await testCluster(['alpha', 'bravo'])
  ;[alpha, bravo] = cluster.hosts
  peersOf(bravo).serveStreams((stream, from) => {
    served.push(from)
    if (from.path === '/echo') stream.pipe(stream)
    else stream.destroy()
  })
}, 60_000)
afterAll(() => cluster.close())

it('carries bytes both ways, and names the host that opened it', async () => {
  const stream = await peersOf(alpha).openStream(bravo?.id ?? '', '/echo', new AbortController().signal)
  const sent = 'all bytes '.repeat(100_000)
  const received = text(stream)
  stream.end(sent)
  expect(await received).toBe(sent)
  expect(served).toEqual([{ hostId: alpha?.id, path: '/echo' }])
})

it('ends on both sides when the signal is aborted or the other side refuses', async () => {
  const leaving = new AbortController()
  const stream = await peersOf(alpha).openStream(bravo?.id ?? '', '/echo', leaving.signal)
  leaving.abort()
  await once(stream, 'close')
  const refused = await peersOf(alpha).openStream(bravo?.id ?? '', '/other', new AbortController().signal)
  refused.resume()
  if (!refused.destroyed) await once(refused, 'close')
})

it('waits for its handler on a host that is starting, unless it is closed before', () => {
  const server = streamServer()
  const [early, abandoned] = [new PassThrough(), new PassThrough()]
  server.accept(early, { hostId: 'alpha', path: '/early' })
  server.accept(abandoned, { hostId: 'alpha', path: '/abandoned' })
  abandoned.destroy()
  const paths: string[] = []
  server.use((_, { path }) => void paths.push(path))
  server.accept(new PassThrough(), { hostId: 'alpha', path: '/later' })
  expect([paths, early.destroyed]).toEqual([['/early', '/later'], false])
})

it('is not served without a certificate of the cluster', async () => {
  const before = served.length
  const socket = connect({ host: '127.0.0.1', port: bravo?.port ?? 0, rejectUnauthorized: false })
  socket.write(`GET /echo HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: ${STREAM}\r\n\r\n`)
  await new Promise(resolve => socket.on('error', () => {}).once('close', resolve))
  expect(served).toHaveLength(before)
})
