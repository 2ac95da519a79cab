import { Socket } from 'node:dgram'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { stopwatch } from '../../testing/stopwatch.ts'
import { type Announcement, createDiscovery, type Discovery } from './discovery.ts'

const LOOPBACK = '127.0.0.1'
let alpha: Discovery
let bravo: Discovery
beforeAll(async () => {
  const fail = (error: Error) => {
    throw error
  }
  alpha = await createDiscovery(fail, LOOPBACK)
  bravo = await createDiscovery(fail, LOOPBACK)
})
afterAll(() => Promise.all([alpha.close(), bravo.close()]))

test('a new host is found with its information, and so are its changes', async () => {
  const host: Announcement = {
    id: newId(),
    name: 'bravo',
    port: 9444,
    version: '1.0',
    model: 'Example Server 7',
    state: 'new',
    clusterName: null,
  }
  const seen = () => alpha.found().filter(({ id }) => id === host.id)
  using watch = stopwatch()
  bravo.announce(host)
  await vi.waitFor(() => expect(seen()).toEqual([{ ...host, address: LOOPBACK }]), 30_000)
  expect(watch.waitedMs()).toBeLessThan(2_000)

  bravo.announce({ ...host, state: 'cluster', clusterName: 'rack-1' })
  await vi.waitFor(() => expect(seen()).toMatchObject([{ state: 'cluster', clusterName: 'rack-1' }]), 30_000)
})

test('a port that another program uses is reported, and does no other harm', async () => {
  const inUse = Object.assign(new Error('bind EADDRINUSE'), { code: 'EADDRINUSE' })
  const bind = vi.spyOn(Socket.prototype, 'bind').mockImplementation(function (this: Socket) {
    process.nextTick(() => this.emit('error', inUse))
    return this
  })
  const failed = vi.fn()
  const discovery = await createDiscovery(failed, LOOPBACK)
  await vi.waitFor(() => expect(failed).toHaveBeenCalledWith(inUse), 30_000)
  expect(discovery.found()).toEqual([])
  await discovery.close()
  bind.mockRestore()
})
