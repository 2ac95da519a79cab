import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/api-types.ts'
import { APPLY, Tofu } from '../../lib/automation/tofu.ts'
import { accessTo } from '../../lib/automation/workspace.ts'
import { GUESTS } from '../../lib/paths.ts'
import { HOST_NAME } from '../../system/context.ts'
import { probesOf } from '../../system/probes.ts'
import type { Site } from './site.ts'

const ROOT = '{ name = "root", size_gib = 1, source_image_id = "guest" }'
const NEXT_ROOT = ROOT.replace('"guest"', '"next"')
const DATA = '{ name = "data", size_gib = 1 }'

export function terraformStage(site: Site): void {
  describe('OpenTofu', () => {
    let tofu: Tofu
    beforeAll(async () => {
      tofu = await Tofu.open(await accessTo(site.hosts.api))
    })
    afterAll(() => tofu?.[Symbol.dispose]())

    const configure = (disks: string[], more = '') =>
      tofu.write(
        'main.tf',
        `resource "limiquantix_image" "next" {
          name = "next"
          file = "${GUESTS.disk}"
        }
        resource "limiquantix_vm" "web" {
          name       = "web"
          host_id    = "${HOST_NAME}"
          cpus       = 1
          memory_mib = 128
          disks      = [${disks.join(', ')}]
          depends_on = [limiquantix_image.next]
          ${more}
        }`,
      )
    const inGuest = async (line: string) => await probesOf(site.context).inGuest({ vm: await site.vm('web') }, line)
    const volumes = async () => (await site.vm('web')).config.disks.map(({ volumeId }) => volumeId)
    const powerTasks = async () =>
      (await site.hosts.list<Task>('tasks?limit=200')).flatMap(({ kind, status, targets }) =>
        /^vm\.(stop|shutdown)$/.test(kind) && targets.some(({ name }) => name === 'web') ? `${kind} ${status}` : [],
      )

    it('keeps the data disk when the boot image changes', async () => {
      configure([ROOT, DATA])
      await tofu.apply()
      const [root] = await volumes()
      await inGuest('echo orders | dd of=/dev/vdb conv=fsync')
      configure([NEXT_ROOT, DATA])
      expect(await tofu.apply()).toContain('1 added, 0 changed, 1 destroyed')
      expect(await inGuest('head -c 7 /dev/vdb')).toContain('orders')
      expect(await volumes()).not.toContain(root)
      expect(await powerTasks()).toEqual(['vm.shutdown succeeded'])
    })

    it('renames a disk, and does not delete one that is no longer listed', async () => {
      const before = await volumes()
      configure([NEXT_ROOT])
      expect(await tofu.failure(APPLY)).toContain('accept_loss = ["data"]')
      configure([NEXT_ROOT, DATA.replace('data', 'store')], 'keep_volumes = true')
      await tofu.apply()
      expect(await volumes()).toEqual(before)
    })

    it('shuts the guest down when its volumes are kept', async () => {
      const [, data = ''] = await volumes()
      // Only the guest's own shutdown writes this to the disk: the device stays open, and its cache is not flushed by age.
      await inGuest('echo 0 >/proc/sys/vm/dirty_writeback_centisecs; sleep 999 </dev/vdb & sleep 1')
      await inGuest("head -c 512 /dev/zero | tr '\\0' A >/dev/vdb")
      await tofu.destroy()
      await site.expectFilled(data, 'A'.charCodeAt(0))
    })
  })
}
