import { expect, test, vi } from 'vitest'
import { keyOf } from '../../core/kinds/keys.ts'
import type { Operation } from '../../core/store/store.ts'
import { SnapshotSchedule } from '../../model/schedules/schedule.schema.ts'
import { migrationRecord, StoredMigration } from '../../model/vms/migration.kind.ts'
import { deathAt } from '../../testing/death.ts'
import { recordKey } from '../../testing/keys.ts'
import { twoHosts } from '../../testing/two-hosts.ts'
import { BY } from '../../testing/vms.ts'
import { scheduleStore } from '../schedule/schedule.store.ts'
import { decode } from './compatibility.ts'
import { incomingStore, migrationStore, ownerOf } from './migration.store.ts'

const STARTED_AT = Date.UTC(2026, 0, 1)

/** Which commit kills the service: the phase that it records and the host that it names, or the end of the record. */
type Write = 'sending' | 'resuming' | 'defining on source' | 'defining on target' | 'starting' | 'end'

function writeOf(operations: readonly Operation[], vmId: string, sourceId: string): Write | undefined {
  const operation = operations.find(({ key }) => key === keyOf(migrationRecord, vmId))
  if (operation?.op !== 'put') return operation && 'end'
  const { phase, hostId } = decode(StoredMigration.parse(operation.value))
  if (phase !== 'defining') return phase
  return hostId === sourceId ? 'defining on source' : 'defining on target'
}

test.each([
  ['live', 'source', 'before', 'sending', 'source'],
  ['live', 'source', 'after', 'sending', 'source'],
  ['live', 'source', 'before', 'resuming', 'target'],
  ['live', 'source', 'after', 'resuming', 'target'],
  ['live', 'target', 'before', 'end', 'target'],
  ['live', 'target', 'after', 'end', 'target'],
  ['offline', 'source', 'after', 'defining on source', 'source'],
  ['offline', 'source', 'before', 'defining on target', 'source'],
  ['offline', 'source', 'after', 'defining on target', 'target'],
  ['offline', 'target', 'before', 'starting', 'target'],
  ['offline', 'target', 'after', 'starting', 'target'],
  ['offline', 'target', 'before', 'end', 'target'],
] as const)(
  '%s migration: the %s host is killed %s it records "%s", and the VM ends up on the %s host',
  async (mode, dying, when, write, expected) => {
    const death = deathAt()
    const hosts = await twoHosts(dying === 'source' ? 'old' : 'new', death, { ownHostStore: true })
    await using a = hosts.a
    await using b = hosts.b
    const isLive = mode === 'live'
    const id = await a.make({ start: isLive, disks: [{ sizeGiB: 1, poolId: hosts.poolId }] })
    if (isLive) a.driver.simulate.power(id, 'running', STARTED_AT)
    const schedule = SnapshotSchedule.parse({ enabled: false, every: 'day', keep: 3 })
    await a.service.schedules.set(id, schedule, (await a.service.schedules.get(id)).revision)
    // As a later version may store it.
    const volumeKey = recordKey('volumes', a.service.get(id).vm.config.disks[0]?.volumeId ?? '')
    const volume = (await hosts.store.get(volumeKey))?.value as { config: object }
    await hosts.store.commit([{ op: 'put', key: volumeKey, value: { ...volume, regionId: 'shop' } }])

    const victim = dying === 'source' ? a : b
    const { commit } = victim.core.store
    vi.spyOn(victim.core.store, 'commit').mockImplementation(async (operations, conditions) => {
      if (writeOf(operations, id, a.core.hostId) === write) death.killAt(when === 'before' ? 1 : 2)
      return await commit(operations, conditions)
    })
    await a.service.migration.migrate(id, { live: isLive, start: true }, BY)
    await death.died
    death.state.dies = 0
    const restarted = await victim.again({ withStorage: true })

    const [owner, other] = expected === 'source' ? [a, b] : [b, a]
    const service = owner === victim ? restarted : owner.service
    const records = async () => [await migrationStore(hosts).vmIds(), await incomingStore(b.core).vmIds()]
    await expect.poll(records).toEqual([[], []])
    const power = isLive || expected === 'target' ? 'running' : 'off'
    await expect.poll(() => service.get(id).vm.state).toMatchObject({ power, taskId: null, problem: null })
    // A VM that was started again would have another time.
    if (isLive) expect(await owner.driver.get(id)).toMatchObject({ startedAt: STARTED_AT })
    await expect.poll(() => other.driver.get(id)).toBeUndefined()
    expect(await ownerOf(hosts.store, 'vms', id)).toMatchObject({ hostId: owner.core.hostId })
    expect((await hosts.store.get(volumeKey))?.value).toMatchObject({ hostId: owner.core.hostId, regionId: 'shop' })
    expect((await service.schedules.get(id)).view.config).toEqual(schedule)
    // The recovery of the source host handed it over.
    if (write === 'resuming' && when === 'before') await expect.poll(scheduleStore(a.core.hostStore).all).toEqual([])
    death.releaseCalls()
  },
)
