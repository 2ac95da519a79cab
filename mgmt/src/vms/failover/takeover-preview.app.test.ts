import { afterAll, beforeAll, expect, test } from 'vitest'
import { firmwareRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { HostDisk } from '../../storage/disks/disk.schema.ts'
import type { TestHost } from '../../testing/cluster.ts'
import { clusterWithPool, SOON } from '../../testing/cluster-with-pool.ts'

let cluster: Awaited<ReturnType<typeof clusterWithPool>>
let alpha: TestHost

beforeAll(async () => {
  cluster = await clusterWithPool(['alpha', 'bravo', 'charlie'])
  alpha = cluster.hosts[0] as TestHost
}, 300_000)
afterAll(() => cluster.close())

const reasonOf = async (vmId: string) =>
  (await alpha.deps.features.vms.service.failover.previewTakeOver([vmId], [alpha.id]))[0]?.reason

test('a VM does not restart when its Ceph pool is lost with its host', async () => {
  const { items }: { items: HostDisk[] } = (await cluster.send('GET', `/hosts/${alpha.id}/disks`)).body
  const source = { type: 'ceph', disks: items.filter(({ serial }) => serial?.startsWith('DATA')).map(({ id }) => id) }
  const { resourceId: poolId } = await cluster.done('/pools', { name: 'here', source })
  const vmId = await cluster.vm('db', { hostId: alpha.id, start: true, disks: [{ sizeGiB: 1, poolId }] })
  expect(await reasonOf(vmId)).toContain('"here" would not survive')
  const { storage } = alpha.deps.features
  expect(await storage.service.whyLostWith(poolId, [cluster.hosts[1]?.id ?? ''])).toBeUndefined()
})

test('a VM with a TPM restarts only once the other hosts have its state', async () => {
  const vmId = await cluster.vm('sealed', { hostId: alpha.id, start: true, firmware: 'uefi', tpm: true })
  await expect.poll(() => reasonOf(vmId), SOON).toBeNull()
  const { store } = alpha.deps.core
  await openRecords(store, firmwareRecord).delete(vmId)
  expect(await reasonOf(vmId)).toContain('its TPM')
})
