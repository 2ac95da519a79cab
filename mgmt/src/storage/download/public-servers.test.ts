import { expect, it } from 'vitest'
import { publicServersOnly } from './public-servers.ts'

const NAMES: Record<string, string[]> = {
  'public.example': ['93.184.215.14'],
  'both.example': ['93.184.215.14', '10.0.0.1'],
}

/** It only decides: nothing is resolved, and no connection is made. */
const lookupFor = publicServersOnly((name, _, callback) => {
  const found = NAMES[name]?.map(address => ({ address, family: 4 }))
  callback(found === undefined ? new Error('not found') : null, found ?? [])
})

it.each(['public.example', 'known-to-the-proxy.example', '93.184.215.14'])('%s may go to the proxy', async host => {
  await expect(lookupFor(host, true)).resolves.toBeUndefined()
})

it.each([
  'both.example',
  '10.0.0.1',
  '::1',
  'localhost',
  'nas',
  'nas.',
  'a.localhost',
  'nas.lan',
  'files.corp.internal',
])('%s may not', async host => {
  await expect(lookupFor(host, true)).rejects.toThrow(/of a private network or of this host/)
})
