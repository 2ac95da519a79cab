import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { etcdClient } from './client.ts'

it.each([
  ['raft: stopped', 2, 'undecided'],
  ['raft proposal dropped', 2, 'undecided'],
  ['etcdserver: leader changed', 14, 'undecided'],
  ['etcdserver: too many requests', 2, 'refused'],
  ['etcdserver: request is too large', 3, 'refused'],
])('"%s" with the code %i counts as %s', async (message, code, outcome) => {
  await using server = createServer((_, response) => response.writeHead(500).end(JSON.stringify({ code, message })))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const endpoint = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, hostId: 'alpha' }
  const client = etcdClient()
  const call = client.call(endpoint, 'kv/txn', {}, z.unknown()).finally(client.close)
  await expect(call).rejects.toMatchObject({ message, outcome })
})
