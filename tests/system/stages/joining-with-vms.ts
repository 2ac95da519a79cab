import { describe, expect, it } from 'vitest'
import type { JoinCode, JoinPlan } from '../../../mgmt/src/cluster/cluster.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { ApiClient } from '../../lib/api.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { PASSWORD, StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { BRAVO, BUSY_MS, soon, type ThreeHosts } from '../three-hosts.ts'

/** A VM that bravo had before it joined, and what it wrote to its disk. */
export const GUEST = 'brought-along'
export const NOTE = 'written before joining'

/** A host that is in use joins the cluster of the first. */
export function joiningWithVmsStage(hosts: ThreeHosts): void {
  describe('a host with a running VM', () => {
    const context = new StageContext()
    let vm: Vm

    it('is set up alone', async () => {
      const machine = await hosts.boot(BRAVO)
      context.machine = machine
      context.api = await ApiClient.connect(machine.url, machine.fingerprint)
      const body = { setupCode: machine.setupCode, password: PASSWORD, hostName: BRAVO.name }
      context.api.adopt(await context.api.call<{ csrfToken: string }>('POST', '/api/v1/setup', { body }))
      const { id: imageId } = await uploadImage(context.api, { name: 'guest', kind: 'disk', path: GUESTS.disk })
      const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const }]
      vm = await context.createVm({ name: GUEST, memoryMiB: 128, disks, start: true })
      using serial = await guestConsole(context, vm)
      await serial.command(`write ${NOTE}`, /stored/, BUSY_MS)
    }, 2_400_000)

    it('shows a plan, and joins while the guest runs on', async () => {
      const pid = await context.run(`cat /run/libvirt/qemu/${GUEST}.pid`)
      const { code } = await context.api.post<JoinCode>('/api/v1/cluster/code')
      const plan = await hosts.api.post<JoinPlan>('/api/v1/cluster/plans', { address: BRAVO.address, code })
      expect(plan).toMatchObject({ host: { name: BRAVO.name, vms: 1 }, obstacles: [] })
      console.log(plan.changes.join('\n'))
      await hosts.join(BRAVO, { state: 'ready', code })
      expect(await context.run(`cat /run/libvirt/qemu/${GUEST}.pid`)).toBe(pid)
      const isSeen = async () => {
        const { power, hostName } = (await hosts.list<Vm>('vms')).find(({ id }) => id === vm.id)?.state ?? {}
        return power === 'running' && hostName === BRAVO.name
      }
      await until('the first host shows it', isSeen, soon)
    }, 1_200_000)
  })
}
