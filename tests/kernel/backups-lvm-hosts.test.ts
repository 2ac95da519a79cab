import { afterAll, describe, it } from 'vitest'
import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import { HOST_NAME } from '../system/context.ts'
import { iscsiDisks } from '../system/iscsi-disks.ts'
import { migratingBackups } from '../system/migrating-backups.ts'
import { ModelledVm } from '../system/modelled-vm.ts'
import { BRAVO, DATA_SERIAL } from '../system/three-hosts.ts'
import { onKernelHosts } from './lab/suite.ts'

const CHANGED = 'the changed, the changed'

onKernelHosts('two hosts with backups', { name: 'backups-lvm-hosts', others: [BRAVO] }, hosts => {
  const { backups, idOf, formCluster, untilShared, expectRead, migrate } = migratingBackups(hosts)
  const servers: { stop(): Promise<unknown> }[] = []
  const thinPools = new Map<string, string>()
  let vm: ModelledVm
  afterAll(() => Promise.all(servers.map(server => server.stop())))

  const connectDisk = iscsiDisks(hosts)
  const createPool = async (pool: object) => (await backups.done(backups.post('/pools', pool))).id
  const createThinPool = async (host: string) => {
    const disks = await hosts.list<HostDisk>(`hosts/${await idOf(host)}/disks`)
    const source = { type: 'lvm-thin', disks: [disks.find(({ serial }) => serial === DATA_SERIAL)?.id] }
    thinPools.set(host, await createPool({ name: `thin-${host}`, hostId: await idOf(host), source }))
  }

  describe('a VM with one disk on a shared disk, and one in LVM-thin', { timeout: 2_400_000 }, () => {
    it('is read in full at first', async () => {
      await formCluster()
      const nfs = await hosts.startNfs('backups-lvm')
      servers.push(nfs)
      const source = { type: 'shared-disk', disk: await connectDisk('shared', 4096) }
      const sharedId = await createPool({ name: 'san', source })
      await createThinPool(HOST_NAME)
      await backups.addTarget(nfs.source)
      await untilShared('san')
      const poolIds = [sharedId, ...thinPools.values()]
      vm = await ModelledVm.create(backups, poolIds, { name: 'on-lvm', hostId: await idOf(HOST_NAME) })
      await expectRead(vm, 'all, all')
    })

    it('is tracked across a start and a live migration that copies the thin volume', async () => {
      await createThinPool(BRAVO.name)
      await vm.power(true)
      await migrate(vm, BRAVO.name, thinPools.get(BRAVO.name))
      await expectRead(vm, CHANGED)
    })

    it('is tracked across a stop and the migration back', async () => {
      await vm.writeElsewhere()
      await vm.power(false)
      await migrate(vm, HOST_NAME, thinPools.get(HOST_NAME))
      await expectRead(vm, CHANGED)
    })
  })
})
