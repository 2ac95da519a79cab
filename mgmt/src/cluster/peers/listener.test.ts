import { once } from 'node:events'
import { connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { testCluster } from '../../testing/cluster.ts'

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
  const began = performance.now()
  await alpha?.cutOff()
  // Half of the handshake's timeout.
  expect(performance.now() - began).toBeLessThan(5_000)
})
