import type { RawRecord } from '../../core/kinds/scope.rules.ts'
import '../../vms/snapshots/snapshot.kind.ts'
import { expect, it } from 'vitest'
import { deletesOf, putsOf, readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import { newId } from '../../core/lib/id.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import { storedValue } from '../../testing/stored-values.ts'
import { bringRecords } from './bring-records.ts'

const [ALPHA, BRAVO, WEB] = [newId(), newId(), newId()]

const record = (kind: string, id: string, name: string, config: object, hostId = ALPHA) => ({
  kind,
  id,
  isUnique: true,
  value: storedValue(kind, name, hostId, config),
})
const bridged = (id: string, vlan: number, hostId?: string) =>
  record('networks', id, `name-${id}`, { network: { type: 'bridged', description: '', vlan } }, hostId)
const vm = (...networkIds: string[]) =>
  record('vms', 'vm-1', 'web', {
    nics: networkIds.map((networkId, index) => ({ networkId, mac: `52:54:00:00:00:0${index}` })),
  })

const setting = (id: string, value: object) => ({ kind: 'settings', id, isUnique: false, value })

const disks = [{ volumeId: 'disk' }]
const web = (hostId: string, poolId = 'nas') => [
  record('vms', WEB, 'web', { disks }, hostId),
  record('volumes', 'disk', 'disk', { poolId }, hostId),
]
const snapshot = (id: string, hostId: string) => record('snapshots', id, id, { vmId: WEB, disks }, hostId)
const leftover = (hostId: string) => setting(`failover-leftover-${WEB}-${hostId}`, { vmId: WEB, hostId })
const CONFLICT = setting(`failover-conflict-${WEB}`, { hostName: 'alpha' })
const COMMON = [record('pools', 'nas', 'nas', { shared: true }), record('pools', 'local', 'local', {})]

type History = Partial<Record<'before' | 'here' | 'there' | 'deleted', RawRecord[]>> & { hasBranchPoint?: boolean }

/** Bravo forces quorum on `before`, and writes `there`. Alpha writes `here`, and returns. */
async function expectMerged(
  { before = [], here = [], there = [], deleted = [], hasBranchPoint = true }: History,
  wanted: RawRecord[],
) {
  const [home, store] = [openSqliteStore(':memory:'), openSqliteStore(':memory:')]
  for (const each of [home, store]) await each.commit(putsOf([...COMMON, ...before]))
  const ancestors = [{ generation: 1, revision: (await readShared(home)).revision }]
  if (hasBranchPoint)
    await store.commit(putsOf([setting('forced-quorum', { generation: 2, ancestors, absentIds: [ALPHA] })]))
  await home.commit(putsOf(here))
  await store.commit([...putsOf(there), ...deletesOf(deleted)])
  // The host may be interrupted before it has become a member.
  for (const _ of ['first', 'again']) {
    await bringRecords(
      { store, generation: 2 },
      { id: ALPHA, name: 'alpha' },
      { ...(await readShared(home)), generation: 1 },
    )
    const found = recordsIn((await readShared(store)).entries).filter(
      ({ id }) => id !== 'level' && id !== 'forced-quorum',
    )
    expect(new Set(found)).toEqual(new Set([...COMMON, ...wanted]))
  }
  await Promise.all([home.close(), store.close()])
}

it('a VM brings the bridged networks that the cluster lacks, and uses the existing ones', async () => {
  const here = [vm('lan-1', 'lan-2'), bridged('lan-1', 1), bridged('lan-2', 2), bridged('unused', 3)]
  const existing = bridged('lan-1', 10, BRAVO)
  await expectMerged({ before: [vm('lan-1'), existing], here }, [vm('lan-1', 'lan-2'), existing, bridged('lan-2', 2)])
})

it.each([false, true])(
  'a VM that the cluster has taken over stays there, or stays deleted (branch point: %s)',
  async hasBranchPoint => {
    const old = snapshot('old', ALPHA)
    const before = [...web(ALPHA), old]
    const there = [...web(BRAVO), snapshot('new', BRAVO), leftover(ALPHA)]
    await expectMerged({ hasBranchPoint, before, there, deleted: [old] }, there)
    await expectMerged({ hasBranchPoint, before, there: [leftover(ALPHA)], deleted: before }, [leftover(ALPHA)])
  },
)

it.each([false, true])(
  'a host keeps a VM that it got after the copy that was forced (branch point: %s)',
  async hasBranchPoint => {
    const here = [...web(ALPHA), snapshot('new', ALPHA)]
    await expectMerged({ hasBranchPoint, before: web(BRAVO), here }, [...here, leftover(BRAVO)])
  },
)

it('a VM that both sides have changed stays in the cluster, with a mark', async () => {
  const history = { before: web(ALPHA), here: [snapshot('new', ALPHA)], there: web(BRAVO) }
  await expectMerged(history, [...web(BRAVO), leftover(ALPHA), CONFLICT])
})

it('it goes to the returning host if only that one has its disk', async () => {
  const history = { before: web(ALPHA), here: web(ALPHA, 'local'), there: web(BRAVO) }
  await expectMerged(history, [...web(ALPHA, 'local'), leftover(BRAVO), CONFLICT])
})

const DELETION = setting(`deleted-vm-${WEB}`, { createdAt: storedValue('vms', 'web', ALPHA).createdAt })

it('a VM that one side has deleted, and that the other seems to have created, gets a mark', async () => {
  await expectMerged({ here: [DELETION], there: web(BRAVO) }, [...web(BRAVO), DELETION, CONFLICT])
  await expectMerged({ here: web(ALPHA), there: [DELETION] }, [...web(ALPHA), DELETION, CONFLICT])
})

it('a deletion does not concern a later VM with the same id', async () => {
  const earlier = setting(`deleted-vm-${WEB}`, { createdAt: '2020-01-01T00:00:00.000Z' })
  await expectMerged({ here: web(ALPHA), there: [earlier] }, [...web(ALPHA), earlier])
})
