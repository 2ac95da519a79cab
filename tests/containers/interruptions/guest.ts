import { describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { files } from '../../../mgmt/src/vms/domain-xml/spec.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { guestConsole } from '../../system/guest-console.ts'
import { BUSY_MS, soon } from '../../system/three-hosts.ts'
import type { Site } from './site.ts'

const SNAPSHOTS = 30
/** In blocks of 4 KiB, past the system on the first disk. */
const BLOCK = 160_000

/** A guest with many snapshots through a migration, a failover and a reboot of its host. Leaves no VM. */
export function guestStage(site: Site): void {
  const { context, hosts, vms } = site
  let vm: Vm
  let template: Vm
  let variables: string
  let questions = 0

  /** Returns the output for both disks. The console begins with earlier output, so each response has a label. */
  const onDisks = async (command: string) => {
    using serial = await guestConsole(context, vm)
    const label = `disks${++questions}`
    const line = `sh echo ${label}=$(for disk in /dev/vda /dev/vdb; do ${command}; done 2>/dev/null).`
    return (await serial.command(line, new RegExp(`${label}=([a-z ]*)\\.`), BUSY_MS))[1]
  }
  const write = (word: string) => onDisks(`echo ${word} | dd of=$disk bs=4k seek=${BLOCK} conv=fsync`)
  const read = () => onDisks(`echo 3 >/proc/sys/vm/drop_caches; dd if=$disk bs=4k skip=${BLOCK} count=1 | head -n 1`)
  const revertPath = async (name: string) =>
    `/vms/${vm.id}/snapshots/${(await site.snapshotsOf(vm)).find(each => each.name === name)?.id}/actions/revert`
  const variablesOf = ({ id }: { id: string }) => context.run(`sha256sum <${files.uefiVariables(id)}`)

  describe('a protected guest with two disks', () => {
    it('resumes from a snapshot with memory whose ISO was deleted', async () => {
      const { id: cdromImageId } = await uploadImage(hosts.api, { name: 'setup', kind: 'iso', path: GUESTS.iso })
      const imageIds = [(await context.image('guest')).id, null]
      const disks = imageIds.map(imageId => ({ sizeGiB: 1, imageId, bus: 'virtio' as const, poolId: site.poolId }))
      const settings = { hostId: await site.hostId(), memoryMiB: 128, disks, cdromImageId, autostart: true }
      vm = await context.createVm({ name: 'guest', ...settings, start: true })
      await write('warm')
      const boot = await vms.bootOf(vm)
      await site.run(`/vms/${vm.id}/snapshots`, { name: 'warm', memory: true })
      await write('discarded')
      const iso = await context.virsh(`domblklist ${vm.id} --details | awk '$2 == "cdrom" { print $4 }'`)
      await hosts.api.change('PATCH', `/api/v1/vms/${vm.id}`, { cdromImageId: null })
      await until(
        'the ISO is deleted',
        () => hosts.api.change('DELETE', `/api/v1/images/${cdromImageId}`).then(() => true),
        soon,
      )
      await until('its copy is deleted', async () => (await context.machine.sh(`test -e ${iso}`)).code === 1, soon)

      expect((await site.run(await revertPath('warm'), { discardCurrentState: true })).log).toContain(
        'The CD drive is left empty',
      )
      expect([await vms.bootOf(vm), await read()]).toEqual([boot, 'warm warm'])
    })

    it(`migrates live with ${SNAPSHOTS} snapshots, and leaves only their memory behind`, async () => {
      await write('saved')
      for (let count = 2; count <= SNAPSHOTS; count++) await site.run(`/vms/${vm.id}/snapshots`, { name: `s${count}` })
      await write('present')
      const boot = await vms.bootOf(vm)
      await vms.moveTo(vm, site.spare.name)
      site.swapHosts()
      await site.untilIdle(vm)
      await expect(site.run(await revertPath('warm'), { discardCurrentState: true })).rejects.toThrow(
        `memory of this snapshot is on ${site.spare.name}`,
      )
      expect([await vms.bootOf(vm), await read()]).toEqual([boot, 'present present'])
      expect((await vms.stateOf(vm)).highAvailability).toEqual({ protected: true, reason: null })
    })

    it('gets a UEFI template as a neighbour', async () => {
      const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const, poolId: site.poolId }]
      template = await context.createVm({
        name: 'golden',
        hostId: await site.hostId(),
        firmware: 'uefi',
        disks,
        start: true,
      })
      await context.act(template.id, 'stop')
      await hosts.api.change('PATCH', `/api/v1/vms/${template.id}`, { template: true })
      await context.deleteVm((await site.run(`/vms/${template.id}/actions/clone`, { name: 'first', linked: true })).id)
      variables = await variablesOf(template)
    })

    it('loses its host in the middle of a revert, and runs on another with both disks reverted', async () => {
      const path = await revertPath(`s${SNAPSHOTS}`)
      await site.cutPowerAtSwitch(vm.id, () => site.requests.post(path, { discardCurrentState: true }))
      await site.untilIdle(vm)
      const tasks = await hosts.list<Task>(`tasks?target=${vm.id}&status=succeeded`)
      expect(tasks.map(({ title }) => title)).toContain(`Finish the revert to "s${SNAPSHOTS}" of guest`)
      expect(await read()).toBe('saved saved')
      await write('afterwards')
    })

    it('is followed by the template, whose clones get its UEFI variables', async () => {
      await site.run(`/cluster/members/${await vms.hostId(site.spare.name)}/actions/recover-vms`, {
        vmIds: [template.id],
      })
      await site.untilIdle(template, 'off')
      const clone = await site.run(`/vms/${template.id}/actions/clone`, { name: 'second', linked: true })
      expect(clone.log).not.toMatch(/Taking the snapshot|has no UEFI variables/)
      expect(await variablesOf(clone)).toBe(variables)
      for (const { id } of [clone, template]) await context.deleteVm(id)
    })

    it('keeps what it has written since when its new host reboots', async () => {
      await site.bootSpare()
      await hosts.reboot(site.host)
      await site.untilIdle(vm)
      expect(await read()).toBe('afterwards afterwards')
      expect((await site.snapshotsOf(vm)).map(({ state }) => state.phase)).toEqual(Array(SNAPSHOTS).fill('ready'))
    })

    it('reverts with memory on the host that has it, and without', async () => {
      expect((await site.run(await revertPath('warm'), { discardCurrentState: true })).log).toContain(
        'Restoring the memory',
      )
      expect(await read()).toBe('warm warm')
      const boot = await vms.bootOf(vm)
      await site.run(await revertPath('warm'), { discardCurrentState: true, withoutMemory: true })
      expect(await read()).toBe('warm warm')
      expect(await vms.bootOf(vm)).not.toBe(boot)
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
    })
  })
}
