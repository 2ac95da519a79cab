import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import { poolPeers } from './pool.peers.ts'

it('disks are added on a host that does not respond for a moment', async () => {
  const asked: string[] = []
  const request = async (_hostId: string, { path }: { path: string }) => {
    if (asked.push(path) === 1) throw new ApiError('unavailable', 'The host does not respond.')
    const refusal = { code: 'in_use', message: 'The disk is in use.', requestId: 'r' }
    return Object.assign(Readable.from([JSON.stringify(refusal)]), { statusCode: 409 })
  }
  const peers = poolPeers(() => ({ hostIds: () => ['b'], request }) as unknown as MemberPort)
  const task = { signal: new AbortController().signal, log: () => {}, progress: () => {} }
  await expect(peers.addDisks('b', 'p', ['sda'], task)).rejects.toThrow('The disk is in use.')
  expect(asked.at(-1)).toBe('/api/v1/hosts/b/pools/p/actions/add-disks')
})
