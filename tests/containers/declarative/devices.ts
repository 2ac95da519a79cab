import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/api-types.ts'
import { Ansible } from '../../lib/automation/ansible.ts'
import { withAnsible, withTerraform } from '../../lib/automation/device-tools.ts'
import { createNetworks, EditRun } from '../../lib/automation/random-edits.ts'
import { APPLY, PLAN, TOFU, Tofu } from '../../lib/automation/tofu.ts'
import { accessTo } from '../../lib/automation/workspace.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import type { StageContext } from '../../system/context.ts'

/** Replacements, clones and edits of disks and adapters, with the real programs and real volumes. */
export function devicesStage(context: StageContext): void {
  describe('the devices of a VM', () => {
    const cleanup = new DisposableStack()
    let tofu: Tofu
    let ansible: Ansible

    beforeAll(async () => {
      const env = await accessTo(context.api)
      tofu = cleanup.use(await Tofu.open(env))
      ansible = cleanup.use(await Ansible.open(env))
      await createNetworks(context.api)
    })
    afterAll(() => cleanup.dispose())

    const vm = (name: string) => context.api.get<Vm>(`/api/v1/vms/${name}`)
    const volumes = async () =>
      (await context.api.get<{ items: { id: string }[] }>('/api/v1/volumes')).items.map(({ id }) => id).sort()
    const volumesOf = async (name: string) => (await vm(name)).config.disks.map(({ volumeId }) => volumeId)

    const configure = (...more: string[]) =>
      tofu.write(
        'main.tf',
        `resource "limiquantix_image" "guest" {
          name = "guest"
          file = "${GUESTS.disk}"
        }
        resource "limiquantix_vm" "web" {
          name       = "web"
          memory_mib = 256
          disks      = [{ size_gib = 1, source_image_id = limiquantix_image.guest.id }]
          nics       = [{ network_id = "nat" }]
          force_stop = true
          wait_for_subnet = "0.0.0.0/0"
        }
        ${more.join('\n')}`,
      )

    it('a disk of another owner stays with a running VM, and outlasts its replacement', async () => {
      configure()
      await tofu.apply()
      expect((await vm('web')).state.addresses).not.toEqual([])
      await taskDone(context.api, await context.api.post('/api/v1/vms/web/disks', { sizeGiB: 1 }))
      const [, foreign] = await volumesOf('web')
      expect(await tofu.plan()).toContain('No changes.')
      await tofu.run(TOFU, [...APPLY, '-replace=limiquantix_vm.web'])
      expect(await volumes()).toEqual([...(await volumesOf('web')), foreign].sort())
    })

    it('a clone never loses the disk that it boots from', async () => {
      const clone = (disks: string) => `resource "limiquantix_vm" "copy" {
        name  = "copy"
        power = "off"
        clone = { vm_id = limiquantix_vm.web.id }
        disks = ${disks}
      }`
      configure(clone('[]'))
      expect(await tofu.failure(PLAN)).toContain('omits the disk that the clone boots from')
      configure(clone('[{}, { name = "data", size_gib = 2 }]'))
      await tofu.apply()
      expect((await vm('copy')).config.disks).toMatchObject([{ sizeGiB: 1 }, { name: 'data', sizeGiB: 2 }])
      await tofu.destroy()
      expect(await volumes()).toHaveLength(1)
    })

    it('are those that OpenTofu has shown, after random edits', async () => {
      await new EditRun(context.api, withTerraform(tofu.resource('vm'), 'planned'), 'planned').run(2, 5)
    })

    it('are those that Ansible has shown, after random edits', async () => {
      await new EditRun(context.api, withAnsible(ansible, 'checked'), 'checked').run(2, 5)
    })
  })
}
