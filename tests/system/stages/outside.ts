import { describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Volume } from '../../../mgmt/src/storage/storage.schema.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, type StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'

/** The last data that the guest writes, after a snapshot. */
export const LAST_NOTE = 'written after the snapshot'

/** Changes with libvirt's own tool, without the service: the API shows the actual state. */
export function outsideStage(context: StageContext): void {
  describe('changes with other tools', () => {
    let vm: Vm

    it('a VM started by virsh is running', async () => {
      vm = await context.vm('guest')
      await context.expectPower(vm, 'off')
      await context.virsh(`start ${vm.id}`)
      await context.expectPower(vm, 'running')
    })

    it('a VM suspended and resumed by virsh is paused and running', async () => {
      await context.virsh(`suspend ${vm.id}`)
      await context.expectPower(vm, 'paused')
      await context.virsh(`resume ${vm.id}`)
      await context.expectPower(vm, 'running')
    })

    it('a VM that virsh asked to shut down is off when its guest has obeyed', async () => {
      using serial = await guestConsole(context, vm)
      await context.virsh(`snapshot-create-as ${vm.id} nightly --disk-only`)
      await serial.command(`write ${LAST_NOTE}`, /stored/)
      const from = serial.text.length
      await context.virsh(`shutdown ${vm.id}`)
      await serial.expect(/LQX-GUEST-POWER-BUTTON/, GUEST_MS, from)
      await context.expectPower(vm, 'off', GUEST_MS)
    }, 420_000)

    it('data that the guest wrote after a snapshot by virsh exists after the next start', async () => {
      const volumeId = vm.config.disks[0]?.volumeId
      const files = ['nightly', 'qcow2'].map(end => `/srv/local/volumes/${volumeId}.1.${end}`)
      await context.act(vm.id, 'start')
      expect(await context.virsh(`domblklist ${vm.id}`)).toContain(files[0])
      using serial = await guestConsole(context, vm)
      await serial.command('read', new RegExp(`note=${LAST_NOTE}`))
      expect((await context.api.get<Volume>(`/api/v1/volumes/${volumeId}`)).state).toMatchObject({
        files,
        problem: null,
      })
      expect((await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)).state.problem).toBeNull()
    }, 420_000)

    it('a VM destroyed by virsh is off, with an event', async () => {
      await context.virsh(`destroy ${vm.id}`)
      await context.expectPower(vm, 'off')
    })

    it('a definition that was deleted with other tools is a problem that the API reports', async () => {
      const lost = await context.createVm({ name: 'lost' })
      await context.virsh(`undefine ${lost.id} --nvram`)
      const seen = await until(
        'the API names the problem',
        async () => {
          const now = await context.api.get<Vm>(`/api/v1/vms/${lost.id}`)
          return now.state.problem !== null && now
        },
        { deadlineMs: 60_000 },
      )
      expect(seen.state.problem?.length).toBeGreaterThan(10)
      await context.deleteVm(lost.id)
      expect((await context.api.call('GET', `/api/v1/vms/${lost.id}`)).status).toBe(404)
    })
  })
}
