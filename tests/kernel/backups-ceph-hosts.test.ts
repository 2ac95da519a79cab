import { readFile } from 'node:fs/promises'
import { afterAll, describe, expect, it } from 'vitest'
import { CephServer } from '../lib/ceph-server.ts'
import type { Accepted } from '../system/backup-requests.ts'
import { HOST_NAME } from '../system/context.ts'
import { machineDirectory } from '../system/machine.ts'
import { migratingBackups } from '../system/migrating-backups.ts'
import { ModelledVm } from '../system/modelled-vm.ts'
import { BRAVO, BUSY_MS } from '../system/three-hosts.ts'
import { cephExtension, onKernelHosts } from './lab/suite.ts'

onKernelHosts(
  'two hosts with backups and an existing Ceph cluster',
  { name: 'backups-ceph-hosts', others: [BRAVO] },
  hosts => {
    const { backups, idOf, formCluster, untilShared, expectRead, migrate } = migratingBackups(hosts)
    const cleanup = new AsyncDisposableStack()
    let ceph: CephServer
    let vm: ModelledVm
    afterAll(() => cleanup.disposeAsync())

    const post = async (path: string, body: object) => {
      const response = await hosts.api.call<Accepted>('POST', `/api/v1/${path}`, { body, timeoutMs: BUSY_MS })
      expect(response.status, response.bytes.toString()).toBeLessThan(300)
      return response.body
    }

    describe('a VM in a Ceph pool', { timeout: 2_400_000 }, () => {
      it('is read in full at first', async () => {
        await formCluster()
        const hostId = await idOf(HOST_NAME)
        await post(`hosts/${hostId}/extensions`, await readFile(cephExtension()))
        ceph = await CephServer.start(await machineDirectory('backups-ceph-server'), cephExtension())
        cleanup.defer(() => ceph.stop())
        await hosts.allOnline()
        const key = ceph.createPool('vms', 'limiquantix')
        const source = { type: 'ceph', monitors: [ceph.address], user: 'limiquantix', pool: 'vms' }
        const pool = await backups.done(post('pools', { name: 'ceph', key, source }))
        await untilShared('ceph')
        await backups.addTarget(cleanup.adopt(await hosts.startNfs('backups-ceph-nfs'), nfs => nfs.stop()).source)
        vm = await ModelledVm.create(backups, [pool.id], { name: 'on-ceph', hostId })
        await expectRead(vm, 'all')
      })

      it('is tracked across a start and a live migration', async () => {
        await vm.power(true)
        await migrate(vm, BRAVO.name)
        await expectRead(vm, 'the changed')
      })

      it('is tracked across a stop and the migration back, with one hidden snapshot', async () => {
        await vm.writeElsewhere()
        await vm.power(false)
        await migrate(vm, HOST_NAME)
        // This host maps the image only when it needs it, so the test has no device to write to.
        await expectRead(vm, 'the changed', { write: false })
        expect(ceph.run('rbd', '--pool', 'vms', 'ls', '--long').match(/lqx-backup-/g)).toHaveLength(1)
      })
    })
  },
)
