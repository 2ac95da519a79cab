import { describe, expect, it } from 'vitest'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import type { HostNvme } from '../../mgmt/src/storage/nvme/nvme.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { GUESTS } from '../lib/paths.ts'
import { uploadImage } from '../lib/upload.ts'
import { HOST_NAME, StageContext } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { NAMESPACE_UUID, NQN, nvmeTarget } from '../system/nvme-target.ts'
import { BRAVO, BUSY_MS } from '../system/three-hosts.ts'
import { onKernelHosts } from './lab/suite.ts'

/** The target runs on the first host. */
const PORTALS = ['10.0.2.15']
const DISK = `nvme-uuid.${NAMESPACE_UUID}`
const SOON = { timeout: BUSY_MS, interval: 5_000 }

onKernelHosts('two hosts', { name: 'nvme-tcp-hosts', others: [BRAVO] }, hosts => {
  const context = new StageContext()
  const target = nvmeTarget(context, PORTALS)
  let vm: Vm
  const done = async (accepted: Promise<{ taskId: string }>) => await hosts.longTaskDone(await accepted, BUSY_MS)
  const idOf = async (name: string) => (await hosts.named<Host>('hosts', name)).id
  const nvmeOf = async (name: string) => await hosts.api.get<HostNvme>(`/api/v1/hosts/${await idOf(name)}/nvme`)
  const onBoth = (command: string) =>
    Promise.all([hosts.first, hosts.machineOf(BRAVO)].map(async each => (await each.sh(command)).output.trim()))

  describe('with an NVMe/TCP subsystem', { timeout: 3 * BUSY_MS }, () => {
    it('have a pool on it before the second one joins', async () => {
      Object.assign(context, { machine: hosts.first, api: hosts.api, taskMs: BUSY_MS })
      await target.start()
      await target.grow('3G')
      await target.allow((await nvmeOf(HOST_NAME)).hostNqn)
      await hosts.api.post('/api/v1/nvme-subsystems', { name: 'flash', nqn: NQN, portals: PORTALS })
      const disks = async () => (await hosts.list<HostDisk>(`hosts/${await idOf(HOST_NAME)}/disks`)).map(({ id }) => id)
      await expect.poll(disks, SOON).toContain(DISK)
      await done(hosts.api.post('/api/v1/pools', { name: 'fast', source: { type: 'shared-disk', disk: DISK } }))
      await hosts.joinNew(BRAVO)
    })

    it('both use the pool once the NQN of the new host is allowed', async () => {
      const problem = async () => (await nvmeOf(BRAVO.name)).subsystems[0]?.problem
      await expect.poll(problem, SOON).toContain('rejected this host')
      await target.allow((await nvmeOf(BRAVO.name)).hostNqn)
      const pool = async () => (await hosts.named<Pool>('pools', 'fast')).state.hosts
      await expect.poll(pool, SOON).toMatchObject([{ status: 'online' }, { status: 'online' }])
      expect(await onBoth('cat /sys/class/nvme/*/state')).toEqual(['live', 'live'])
    })

    it('live migrate a guest, which reads on the second what it wrote on the first', async () => {
      const { id: imageId } = await uploadImage(hosts.api, { name: 'guest', kind: 'disk', path: GUESTS.disk })
      const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const, poolId: 'fast' }]
      vm = await context.createVm({ name: 'mover', hostId: await idOf(HOST_NAME), memoryMiB: 128, disks, start: true })
      {
        using serial = await guestConsole(context, vm)
        await serial.command('write from the first host', /stored/, BUSY_MS)
      }
      await hosts.allOnline()
      await done(hosts.api.post(`/api/v1/vms/${vm.id}/actions/migrate`, { hostId: await idOf(BRAVO.name), live: true }))
      expect(await onBoth('virsh -q list --uuid --state-running')).toEqual(['', vm.id])
      using serial = await guestConsole(context, vm)
      expect((await serial.command('read', /note=(.*)[\r\n]/, BUSY_MS))[1]).toContain('from the first host')
    })

    it('both disconnect when it is removed', async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
      await done(hosts.api.change('DELETE', '/api/v1/pools/fast'))
      await hosts.api.change('DELETE', '/api/v1/nvme-subsystems/flash')
      await expect.poll(() => onBoth('ls /sys/class/nvme'), SOON).toEqual(['', ''])
    })
  })
})
