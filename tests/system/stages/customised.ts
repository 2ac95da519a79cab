import { describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, type StageContext, TASK_MS } from '../context.ts'
import { agentResponds, identityOf, runInGuest } from '../guest-agent.ts'
import { guestImage } from '../guest-images.ts'

/** A clone boots twice, each time for minutes under emulation. */
const CUSTOMISED_MS = 1_200_000
/** Without cloud-init, nothing has configured the network of this guest. */
const USE_DHCP = [
  'mkdir -p /run/systemd/network',
  "printf '[Match]\\nType=ether\\n[Network]\\nDHCP=ipv4\\n' >/run/systemd/network/10-dhcp.network",
  'systemctl restart systemd-networkd',
].join(' && ')

/** A clone without cloud-init gets its own identity from the guest agent. After `cloudStage`, which builds the image. */
export function customisedStage(context: StageContext): void {
  describe.runIf(process.env.FULL === '1')('a clone of a Linux VM without cloud-init', () => {
    const name = 'plain'

    it('is not connected before it has its own identity', async () => {
      const image = await guestImage(context, { name: 'debian-cloud', kind: 'disk', path: GUESTS.cloud })
      const { id: networkId } = await context.network('nat')
      const original = await context.createVm({
        name,
        memoryMiB: 512,
        disks: [{ sizeGiB: 2, imageId: image.id, bus: 'virtio' }],
        nics: [{ networkId, model: 'virtio' }],
      })
      const access = { user: 'eve', password: 'correct horse' }
      const wanted = { name: 'plain-clone', linked: true, start: true, customise: true, access }
      const accepted = await context.api.post<{ taskId: string }>(`/api/v1/vms/${original.id}/actions/clone`, wanted)
      await taskDone(context.api, accepted, TASK_MS)
      const { id, config } = await context.vm(wanted.name)
      expect(config.customisation).toEqual({ hostName: 'plain-clone', user: 'eve' })
      expect(await context.virsh(`domif-getlink ${id} ${config.nics[0]?.mac}`)).toMatch(/down$/)
    }, 1_200_000)

    it('gets a host name, machine id, SSH host key and user of its own, and is connected', async () => {
      const clone = async () => await context.vm('plain-clone')
      const { id, config } = await clone()
      const isCustomised = async () => {
        const { state, ...vm } = await clone()
        expect(state.problem).toBeNull()
        return vm.config.customisation === undefined && state.power === 'running'
      }
      await until('the clone is customised', isCustomised, { deadlineMs: CUSTOMISED_MS, everyMs: 5_000 })
      expect(await context.virsh(`domif-getlink ${id} ${config.nics[0]?.mac}`)).toMatch(/up$/)
      await agentResponds(context, id)
      const own = await identityOf(context, id)
      expect(own[0]).toBe('plain-clone')
      const original = await runInGuest(context, id, 'cat /root/original-identity')
      expect(original).toContain('ssh-ed25519')
      expect(own).toEqual([own[0], expect.stringMatching(/^[0-9a-f]{32}$/), expect.stringMatching(/^ssh-ed25519 /)])
      for (const value of own) expect(original).not.toContain(value)
      const login = "echo 'correct horse' | runuser -u nobody -- su eve -c 'id -un && sudo id -un'"
      expect(await runInGuest(context, id, login)).toBe('eve\nroot')
      await runInGuest(context, id, USE_DHCP)
      const addresses = async () => (await context.api.get<Vm>(`/api/v1/vms/${id}`)).state.addresses
      await until('it has an address', async () => (await addresses()).length > 0, { deadlineMs: GUEST_MS })
      expect(await context.run('grep -c "correct horse" -r /var/lib/limiquantix | grep -vc ":0$" || true')).toBe('0')
      await context.act(id, 'stop')
      await context.deleteVm(id)
      await context.deleteVm((await context.vm(name)).id)
    }, 1_800_000)
  })
}
