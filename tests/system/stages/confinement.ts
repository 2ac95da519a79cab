import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { StageContext } from '../context.ts'
import { denialsOn, isProvoked } from '../denials.ts'
import { guestConsole } from '../guest-console.ts'

const OTHER = '/srv/local/volumes/of-another-guest.qcow2'

/**
 * An attack after an escape from QEMU: enters the guest's profile and reads the first line of a file. Only built-in
 * commands of the shell are used, because the profile does not let it start a program.
 */
function readAs(profile: string, path: string): string {
  const script = `echo "changeprofile ${profile}" >/proc/self/attr/apparmor/current && read -r line <${path}; echo ended`
  return `sh -c '${script}' 2>&1`
}

/** A running guest can do what it needs, and cannot access the other guests, whose processes have the same user. */
export function confinementStage(context: StageContext): void {
  describe('the confinement of a guest', () => {
    let vm: Vm
    let profile: string

    beforeAll(async () => {
      const image = await context.image('guest-disk')
      vm = await context.createVm({
        name: 'confined',
        disks: [{ sizeGiB: 1, imageId: image.id, bus: 'virtio' }],
        start: true,
      })
      profile = `libvirt-${vm.id}`
    }, 300_000)
    afterAll(async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
      await context.run(`rm -f ${OTHER}`)
    }, 300_000)

    it('is a profile of its own, enforced on its process, and reported by libvirt', async () => {
      const pid = await context.run('cat /run/libvirt/qemu/confined.pid')
      expect(await context.run(`cat /proc/${pid}/attr/apparmor/current`)).toBe(`${profile} (enforce)`)
      const xml = await context.virsh(`dumpxml ${vm.id}`)
      expect(xml).toContain(`<seclabel type='dynamic' model='apparmor' relabel='yes'>`)
      expect(xml).toContain(`<label>${profile}</label>`)
    })

    it('allows access to its own disk and to no other', async () => {
      // Any user may read both files: only the profile denies it to the guest.
      const own = `/srv/local/volumes/${vm.config.disks[0]?.volumeId}.1.qcow2`
      await context.run(`printf 'secret\\n' >${OTHER} && chmod 0644 ${OTHER}`)
      expect(await context.run(`head -n1 ${OTHER}`)).toBe('secret')
      expect(await context.run(readAs(profile, own))).toBe('ended')
      for (const path of [OTHER, '/etc/shadow', '/var/lib/limiquantix/state.db', '/run/libvirt/libvirt-sock']) {
        expect(await context.run(readAs(profile, path)), path).toMatch(/Permission denied/i)
      }
    })

    it('lets it work: boot, serial console, a CD inserted and ejected, screenshots', async () => {
      using serial = await guestConsole(context, vm)
      await serial.command('write under confinement', /stored/)
      const path = `/api/v1/vms/${vm.id}`
      const iso = await context.image('guest-iso')
      for (const cdromImageId of [iso.id, null]) {
        await context.api.change('PATCH', path, { cdromImageId })
        const blocks = await context.virsh(`domblklist ${vm.id} --details`)
        expect(blocks.includes(iso.id)).toBe(cdromImageId !== null)
      }
      for (let count = 0; count < 2; count++) {
        expect((await context.api.call('GET', `${path}/screenshot`)).status).toBe(200)
      }
    }, 420_000)

    it('refused nothing except the attempts above', async () => {
      const denials = await denialsOn(context.machine)
      expect(denials.filter(isProvoked)).not.toEqual([])
      expect(denials.filter(denial => !isProvoked(denial))).toEqual([])
    })
  })
}
