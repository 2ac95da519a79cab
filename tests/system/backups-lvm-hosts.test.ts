import { afterAll, describe, it } from 'vitest'
import type { HostDisk } from '../../mgmt/src/host/disks/disk.schema.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME } from './context.ts'
import { iscsiDisks } from './iscsi-disks.ts'
import { migratingBackups } from './migrating-backups.ts'
import { ModelledVm } from './modelled-vm.ts'
import { onHosts } from './on-hosts.ts'
import { BRAVO, DATA_SERIAL, soon } from './three-hosts.ts'

const CHANGED = 'the changed, the changed'

onHosts(
  'two appliances with backups',
  hosts => {
    const { backups, idOf, formCluster, untilShared, expectRead, migrate } = migratingBackups(hosts)
    const servers: { stop(): Promise<unknown> }[] = []
    const thinPools = new Map<string, string>()
    let vm: ModelledVm
    afterAll(() => Promise.all(servers.map(server => server.stop())))

    const diskOn = async (name: string, is: (disk: HostDisk) => boolean) => {
      const find = async () => (await hosts.list<HostDisk>(`hosts/${await idOf(name)}/disks`)).find(is)
      return (await until('the disk is there', find, soon)).id
    }
    const connectDisk = iscsiDisks(hosts)
    const createPool = async (pool: object) => (await backups.done(backups.post('/pools', pool))).id
    const createThinPool = async (host: string, disk: string) => {
      const source = { type: 'lvm-thin', disks: [disk] }
      thinPools.set(host, await createPool({ name: `thin-${host}`, hostId: await idOf(host), source }))
    }

    describe('a VM with one disk on a shared disk, and one in LVM-thin', { timeout: 2_400_000 }, () => {
      it('is read in full at first', async () => {
        await formCluster()
        const nfs = await hosts.startNfs('backups-lvm')
        servers.push(nfs)
        const source = { type: 'shared-disk', disk: await connectDisk('shared', 4096) }
        const sharedId = await createPool({ name: 'san', source })
        // Its own blank disk is a USB device, on which LVM's discards crash QEMU.
        await createThinPool(HOST_NAME, await connectDisk('thin', 3072))
        await backups.addTarget(nfs.source)
        await untilShared('san')
        const poolIds = [sharedId, ...thinPools.values()]
        vm = await ModelledVm.create(backups, poolIds, { name: 'on-lvm', hostId: await idOf(HOST_NAME) })
        await expectRead(vm, 'all, all')
      })

      it('is tracked across a start and a live migration that copies the thin volume', async () => {
        await createThinPool(BRAVO.name, await diskOn(BRAVO.name, ({ serial }) => serial === DATA_SERIAL))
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
  },
  { slowdown: 3 },
)
