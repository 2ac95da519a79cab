import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Segment } from '../../../tests/lib/segment.ts'
import { CONNECTIONS_MAX, renderPortLimit } from './port-limit.rules.ts'
import { CLUSTER_PORTS } from './tcp-ports.ts'

/** Addresses for documentation (RFC 5737), on a virtual cable between two namespaces. */
const [HOST, OTHER] = ['203.0.113.1', '203.0.113.2']
const TRIED = CONNECTIONS_MAX + 8
const SERVE = `
  require('node:net').createServer(() => {}).listen(${CLUSTER_PORTS.store}, () => console.log('ready'))`
/** Prints how many of its connections are open, and keeps them until it ends. */
const CONNECT = `
  const sockets = Array.from({ length: ${TRIED} }, () => require('node:net').connect(${CLUSTER_PORTS.store}, '${HOST}'))
  const tried = sockets.map(socket => new Promise(done => socket.on('connect', () => done(1)).on('error', () => done(0))))
  Promise.all(tried).then(all => { console.log(all.reduce((a, b) => a + b)); process.exit() })`

const isPossible = Segment.isPossible()
const [host, other] = ['host', 'other'].map(name => `lqx${process.pid}-${name}`) as [string, string]
const ip = (...args: string[]) => execFileSync('ip', args)
const filter = (members?: readonly string[]) =>
  execFileSync('ip', ['netns', 'exec', host, 'nft', '-f', '-'], { input: renderPortLimit(CLUSTER_PORTS, members) })
const connected = () => Number(ip('netns', 'exec', other, process.execPath, '-e', CONNECT))
let server: ChildProcess

beforeAll(async () => {
  if (!isPossible) return
  for (const name of [host, other]) ip('netns', 'add', name)
  ip('link', 'add', 'eth0', 'netns', host, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', other)
  for (const [name, address] of [
    [host, HOST],
    [other, OTHER],
  ] as const) {
    ip('-n', name, 'address', 'add', `${address}/24`, 'dev', 'eth0')
    ip('-n', name, 'link', 'set', 'eth0', 'up')
  }
  server = spawn('ip', ['netns', 'exec', host, process.execPath, '-e', SERVE], { stdio: ['ignore', 'pipe', 'inherit'] })
  if (server.stdout !== null) await once(server.stdout, 'data')
})
afterAll(() => {
  if (!isPossible) return
  server.kill()
  for (const name of [host, other]) ip('netns', 'delete', name)
})

test.runIf(isPossible)(
  'a sender that is not a member has a limited number of connections, and a member is not limited',
  async () => {
    filter([HOST])
    expect(connected()).toBe(CONNECTIONS_MAX)
    // A host that returns with another address can connect, also after it was refused: once the server has closed its ends.
    await expect.poll(connected).toBeGreaterThan(0)
    filter([HOST, OTHER, 'fe80::1'])
    expect(connected()).toBe(TRIED)
    filter(undefined)
    expect(connected()).toBe(TRIED)
  },
)
