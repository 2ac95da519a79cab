import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { Tofu } from '../lib/automation/tofu.ts'
import { accessTo } from '../lib/automation/workspace.ts'
import { GUESTS } from '../lib/paths.ts'
import { until } from '../lib/wait.ts'
import { BackupRequests } from '../system/backup-requests.ts'
import type { StageContext } from '../system/context.ts'
import { guestImage } from '../system/guest-images.ts'
import { poolRequests } from '../system/pool-requests.ts'
import { probesOf } from '../system/probes.ts'
import { undoStage } from '../system/stages/recycle-bin.ts'
import { lqxOn } from './lab/lqx.ts'
import { startNfs } from './lab/nfs.ts'
import { onContainer } from './lab/suite.ts'

function filePoolsStage(context: StageContext): void {
  const { send, done, until: untilPool } = poolRequests(context)
  beforeAll(async () => await done(send('/pools', { name: 'nas', source: (await startNfs()).source })))
  undoStage(context, {
    pools: ['local', 'nas'],
    async interrupt() {
      await context.run('systemctl restart limiquantixd')
      await untilPool('nas', 'is online', ({ status }) => status === 'online')
    },
    contents: () => context.run('find /srv/local/volumes /run/limiquantix-pools -type f'),
  })
}

function terraformStage(context: StageContext): void {
  describe('what OpenTofu destroys', { timeout: 600_000 }, () => {
    const requests = new BackupRequests(context)
    const { inGuest, leasedAddress } = probesOf(context)
    let tofu: Tofu
    const configure = (more: string) =>
      tofu.write(
        'main.tf',
        `resource "limiquantix_vm" "web" {
          name       = "web"
          cpus       = 1
          memory_mib = 128
          disks      = [{ size_gib = 1, source_image_id = "guest" }, { size_gib = 1 }]
          ${more}
        }`,
      )
    beforeAll(async () => {
      await guestImage(context, { name: 'guest', kind: 'disk', path: GUESTS.disk })
      tofu = await Tofu.open(await accessTo(context.api))
    })
    afterAll(() => tofu?.[Symbol.dispose]())

    it('is restored in the UI, and boots with its data, its address and its backup job', async () => {
      configure('nics = [{ network_id = "nat" }]')
      await tofu.apply()
      const vm = await context.vm('web')
      const job = { name: 'of-web', backupTargetId: 'of-vms', vmIds: [vm.id], schedule: { every: 'week' } }
      await requests.post('/backup-jobs', job)
      const address = await leasedAddress({ vm })
      await inGuest({ vm }, 'echo orders | dd of=/dev/vdb conv=fsync')
      await tofu.destroy()

      const { page } = context.visitor
      await page.goto('/recycle-bin')
      await page.getByRole('button', { name: 'Restore web' }).click()
      await context.visitor.screenshot('recycle bin')
      await page.getByRole('dialog').getByRole('button', { name: 'Restore', exact: true }).click()
      await page.getByText('The recycle bin is empty').waitFor()
      await until('it is idle', async () => (await context.vm('web')).state.taskId === null)
      await context.act(vm.id, 'start')
      expect(await inGuest({ vm }, 'head -c 7 /dev/vdb')).toContain('orders')
      expect(await leasedAddress({ vm })).toBe(address)
      await requests.done(requests.post('/backup-jobs/of-web/actions/run'))
      expect(await context.api.get(`/api/v1/backups?vmId=${vm.id}`)).toMatchObject({ items: [{ vmName: 'web' }] })
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
    })

    it('is in no way when a project is created again at its full quota', async () => {
      // The image counts too.
      await context.api.change('PUT', '/api/v1/projects/default/quota', { vms: 1, storageGiB: 3, memoryMiB: 128 })
      configure('nics = [{ network_id = "nat", mac = "52:54:00:12:34:56" }]')
      for (let round = 0; round < 3; round++) {
        expect(await tofu.apply()).toContain('1 added')
        await tofu.destroy()
      }
      const lqx = await lqxOn(context.machine)
      expect(await lqx('recycle-bin list')).toMatch(/\tweb\tvm\t/)
    })
  })
}

onContainer({ title: 'a host', name: 'recycle-bin', browser: true, stages: [filePoolsStage, terraformStage] })
