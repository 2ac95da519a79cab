import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { Agent, request } from 'node:https'
import { connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { CALLER_HEADER } from '../../core/http/forwarded.ts'
import { testCluster } from '../../testing/cluster.ts'
import { stopwatch } from '../../testing/stopwatch.ts'
import { membershipFiles } from '../membership/membership.ts'
import { encodeCaller } from './caller.ts'
import { PING } from './heartbeat.ts'

test('the listener for members closes at once, even during a handshake', async () => {
  const cluster = await testCluster(['alpha'])
  onTestFinished(() => cluster.close())
  const [alpha] = cluster.hosts
  const socket = connect({ host: '127.0.0.1', port: alpha?.port ?? 0 }).on('error', () => {})
  await once(socket, 'connect')
  // The listener accepts in order, so it has the first connection when it has rejected a second one.
  await once(
    connect({ host: '127.0.0.1', port: alpha?.port ?? 0 })
      .end()
      .resume(),
    'close',
  )
  using watch = stopwatch()
  await alpha?.cutOff()
  // Half of the handshake's timeout.
  expect(watch.waitedMs()).toBeLessThan(5_000)
})

test('an upgrade to an unknown protocol is declined, and the connection serves the next request', async () => {
  const cluster = await testCluster(['alpha'])
  onTestFinished(() => cluster.close())
  const { id, port, deps } = cluster.hosts[0] ?? expect.fail('there is no host')
  const files = membershipFiles(deps.config.stateDir)
  const [ca, cert, key] = await Promise.all([files.ca, files.cert, files.key].map(path => readFile(path)))
  const agent = new Agent({ keepAlive: true, maxSockets: 1, ca, cert, key, servername: id })
  onTestFinished(() => agent.destroy())
  const caller = encodeCaller({ id, name: 'system', role: 'administrator', via: 'token', address: '', requestId: 'x' })
  const get = async (headers: object) => {
    const sent = request({
      host: '127.0.0.1',
      port,
      path: PING,
      agent,
      headers: { ...headers, [CALLER_HEADER]: caller },
    })
    const [response] = (await once(sent.end(), 'response')) as [IncomingMessage]
    const { statusCode, socket } = response
    await once(response.resume(), 'end')
    return { statusCode, socket }
  }
  const declined = await get({ connection: 'Upgrade', upgrade: 'lqx-read' })
  const next = await get({})
  expect([declined.statusCode, next.statusCode]).toEqual([200, 200])
  expect(next.socket === declined.socket).toBe(true)
})
