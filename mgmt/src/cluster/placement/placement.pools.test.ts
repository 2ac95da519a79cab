import { expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import { testCore } from '../../testing/core.ts'
import { recordKey } from '../../testing/keys.ts'
import { storedValue } from '../../testing/stored-values.ts'
import { chooseForVm } from './placement.ts'

const GIB = 1024 ** 3

test('a new VM is placed where its pools are online and have space', async () => {
  const core = testCore()
  const [alpha, bravo, nas, own] = [core.hostId, newId(), newId(), newId()]
  const put = (id: string, name: string, config: object) =>
    ({ op: 'put', key: recordKey('pools', id), value: storedValue('pools', name, bravo, config) }) as const
  await core.store.commit([put(nas, 'nas', { shared: true }), put(own, 'disk', {})])

  const host = (id: string, name: string) =>
    ({ id, name, state: { status: 'online', cpu: { threads: 8 }, memoryBytes: 32 * GIB } }) as Host
  /** Each host reports its own state of a shared pool. */
  const seenBy = (hostId: string, status: 'online' | 'offline') => {
    const state = { default: false, availableBytes: status === 'online' ? 100 * GIB : 0 }
    const hosts = [{ hostId, status, problem: null }]
    return { id: nas, name: 'nas', config: { shared: true }, state: { ...state, hosts } } as Pool
  }
  const state = { default: true, capacityBytes: 60 * GIB, availableBytes: 50 * GIB }
  const local = { id: own, name: 'disk', config: { shared: false, hostId: bravo }, state } as Pool
  const all = {
    hosts: async () => [host(alpha, 'alpha'), host(bravo, 'bravo')],
    vms: async () => [],
    pools: async () => [seenBy(alpha, 'offline'), seenBy(bravo, 'online'), local],
  }
  const choose = (...disks: object[]) => chooseForVm({ name: 'web', disks }, core.store, all)

  expect(await choose()).toMatchObject({ hostId: alpha })
  expect(await choose({ sizeGiB: 20, poolId: nas })).toMatchObject({ hostId: bravo })
  await expect(choose({ sizeGiB: 60, poolId: nas }, { sizeGiB: 60, poolId: nas })).rejects.toThrow(
    'alpha cannot access the pool "nas"; bravo has 100 GiB free in the pool "nas", but 120 GiB are needed.',
  )
  // The second disk is for the host's own pool, which is the same one.
  expect(await choose({ sizeGiB: 30, poolId: own })).toMatchObject({ hostId: bravo })
  await expect(choose({ sizeGiB: 30, poolId: own }, { sizeGiB: 30 })).rejects.toThrow(
    'bravo has 50 GiB free in the pool "disk", but 60 GiB are needed',
  )
  await core.close()
})
