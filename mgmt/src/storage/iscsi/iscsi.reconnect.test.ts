import { expect, it, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { testCore } from '../../testing/core.ts'
import type { IscsiDriver } from './iscsi.driver.ts'
import { keepConnected } from './iscsi.reconnect.ts'
import { iscsiStore } from './iscsi.store.ts'

it('a target is not connected again by a check that began while it was being disconnected', async () => {
  const core = testCore()
  const store = iscsiStore(core.hostStore)
  const config = { target: 'iqn.2026-12.example:disks', portals: ['10.0.0.5:3260'], user: null }
  const target = { id: newId(), hostId: core.hostId, config }
  await store.put(target, undefined)
  const loggedOut = Promise.withResolvers<void>()
  const connect = vi.fn()
  const driver = { sessions: async () => [], connect, disconnect: () => loggedOut.promise }
  const hosts = { hostIds: () => [core.hostId], hostName: () => 'host' }
  const connections = keepConnected(core, driver as unknown as IscsiDriver, store, hosts as never, 60_000)

  const forgetting = connections.forget(target)
  await connections.start()
  // The check has read the record by then.
  await store.list(core.hostId)
  loggedOut.resolve()
  await forgetting
  await connections.close()
  expect(connect).not.toHaveBeenCalled()
  await core.close()
})
