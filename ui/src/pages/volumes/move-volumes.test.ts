import { expect, it, vi } from 'vitest'
import type { Pool, Volume } from '../../../../mgmt/api-types.ts'
import { vmApi } from '../vms/vm-api.ts'
import { moveVolumes } from './move-volumes.ts'
import { volumeApi } from './volume-api.ts'
import { poolsForAll } from './volume-rules.ts'

const volume = (id: string, poolId: string, vmId?: string) =>
  ({ id, name: id, config: { poolId }, state: { attachedTo: vmId ? { id: vmId } : null } }) as unknown as Volume
const pool = (id: string, hostId: string, shared = false) =>
  ({ id, config: { hostId, shared }, state: { content: ['volumes'] } }) as unknown as Pool

it('moves the disks of one VM in one request, and others by themselves', async () => {
  const disks = vi.spyOn(vmApi, 'moveDisks').mockRejectedValue(new Error('It is busy'))
  const single = vi.spyOn(volumeApi, 'move').mockResolvedValue({ taskId: 't', resourceId: 'v' })
  const volumes = [
    ...[volume('a', 'old', 'web'), volume('b', 'old', 'web'), volume('c', 'old', 'db')],
    ...[volume('d', 'old'), volume('e', 'old'), volume('f', 'new')],
  ]
  const { done, failed } = await moveVolumes(volumes, 'new')
  expect(disks.mock.calls).toEqual([['web', 'new', ['a', 'b']]])
  expect(single.mock.calls.map(([id]) => id)).toEqual(['c', 'd', 'e'])
  expect([done, failed.map(({ name }) => name)]).toEqual([3, ['a', 'b']])
})

it('offers the pools that all volumes can move to', () => {
  const pools = [pool('a1', 'alpha'), pool('a2', 'alpha'), pool('b1', 'bravo'), pool('nas', 'alpha', true)]
  const offered = (...poolIds: string[]) =>
    poolsForAll(
      poolIds.map(poolId => volume('v', poolId)),
      pools,
    ).map(({ id }) => id)
  expect(offered('a1')).toEqual(['a2', 'nas'])
  expect(offered('a1', 'a2')).toEqual(['a1', 'a2', 'nas'])
  expect(offered('a1', 'b1')).toEqual(['nas'])
})
