import { expect, test, vi } from 'vitest'
import { testVmBackups } from '../../testing/vm-backups.ts'
import { AWAITING_REPAIR, RESTORING, STREAMING, SUPERSEDED, SWITCHING_FILES } from '../context/vm.locks.ts'

test.each([
  ['a switch of files', SWITCHING_FILES, 'nas', null],
  ['a pending repair', AWAITING_REPAIR, 'nas', null],
  ['a restore from a shared target', RESTORING, 'nas', null],
  ['a restore from a local target', RESTORING, 'local', 'only its current host can read'],
  ['a copy from VMware', STREAMING, 'nas', 'still being copied'],
  ['a failover to another site', SUPERSEDED, 'nas', 'does not start here'],
])('with %s, a VM is protected only if another host could start it', async (_, hold, targetId, reason) => {
  await using t = await testVmBackups()
  const vmId = await t.make({ start: true })
  vi.spyOn(t.service.backups, 'neededBackups').mockResolvedValue([{ vmId, targetId, backupId: 'latest' }])
  t.core.tasks.setHold(vmId, hold, true)
  expect(await t.service.failover.ownVms()[0]?.whyUnprotected()).toEqual(reason && expect.stringContaining(reason))
  const { vms } = await t.service.migration.obstacles.ofFailover(t.core.hostId)
  expect(vms[0]?.obstacles.map(({ code }) => code)).toEqual(reason === null ? [] : ['cannot_start'])
})

test('the preview of a move counts the space of its volume alone', async () => {
  await using t = await testVmBackups()
  const [disk] = t.configOf(await t.make()).disks
  const { volumeId = '' } = disk ?? {}
  const usedBytes = async () =>
    (await t.service.migration.obstacles.ofVolumeMove(volumeId, t.storage.describeVolume(volumeId)?.poolId ?? ''))
      .usedBytes
  const alone = await usedBytes()
  await t.make({ name: 'neighbour' })
  expect([alone > 0, await usedBytes()]).toEqual([true, alone])
})
