import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { pino } from 'pino'
import { expect, test, vi } from 'vitest'
import { toBase64 } from '../../../system/etcd/client.ts'
import { ORIGIN } from './messages.ts'
import { openReplicatedStore } from './open.ts'

const log = pino({ level: 'silent' })
const keyValue = (key: string, revision: number) => ({
  key: toBase64(key),
  value: toBase64('0'),
  mod_revision: `${revision}`,
  create_revision: `${revision}`,
})

test('ignores another cluster at the address of a former member', async () => {
  let watches = 0
  const headerOf = (cluster: number) => ({ cluster_id: `${cluster}`, member_id: '7', revision: '3' })
  const server = createServer((request, response) => {
    request.resume()
    if (request.url === '/v3/watch') {
      watches += 1
      response.end(`${JSON.stringify({ result: { header: headerOf(2), events: [{ kv: keyValue('/theirs', 4) }] } })}\n`)
    } else if (request.url === '/v3/kv/range')
      response.end(JSON.stringify({ header: headerOf(1), kvs: [keyValue(ORIGIN, 2), keyValue('/ours', 3)] }))
    else response.end(JSON.stringify({ header: headerOf(1), version: '3.5.16', leader: '7' }))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const store = openReplicatedStore({ path: ':memory:', hostId: 'bravo', endpoints: [{ url, hostId: 'alpha' }], log })
  try {
    await vi.waitFor(() => expect(watches).toBeGreaterThan(1), { timeout: 30_000 })
    expect((await store.list('/')).entries.map(({ key }) => key)).toEqual(['/ours'])
  } finally {
    await store.close()
    server.closeAllConnections()
    server.close()
  }
})
