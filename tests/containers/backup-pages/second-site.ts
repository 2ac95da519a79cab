import { beforeAll, describe, expect, it } from 'vitest'
import { controlsOf } from '../../lib/controls.ts'
import type { StageContext } from '../../system/context.ts'

/** What is left of a lost site: a target with a VM and a settings report. */
export function secondSiteStage(context: StageContext): void {
  const { choose, click, field } = controlsOf(context)
  const dialogClosed = () => context.visitor.page.getByRole('dialog').waitFor({ state: 'detached' })

  describe('after the loss of a site', () => {
    beforeAll(async () => {
      for (const name of ['web', 'web-2']) await context.deleteVm(name)
      for (const path of ['backup-jobs/Nightly', 'networks/dmz', 'folders/Shop'])
        await context.api.change('DELETE', `/api/v1/${path}`)
    })

    it('a user creates a standby VM, tests it, and fails over', async () => {
      const { page } = context.visitor
      await page.goto('/backups?tab=standby')
      await click('Create standby VMs')
      await page.getByRole('checkbox', { name: /^web / }).check()
      await field('Adapters on dmz').selectOption({ label: 'uplink' })
      await context.visitor.screenshot('standby create')
      expect(await context.visitor.findingsInBothThemes()).toEqual([])
      await click('Create')
      await page.getByRole('table').getByText('Ready', { exact: true }).waitFor()
      await expect.poll(() => context.api.get('/api/v1/standby-vms/web')).toMatchObject({ state: { taskId: null } })

      await choose('web', 'Edit…')
      await field('Alert when behind by').fill('3')
      await click('Save')
      await dialogClosed()
      expect(await context.api.get('/api/v1/standby-vms/web')).toMatchObject({ config: { maxLagHours: 3 } })

      await click('Start test')
      await page.getByRole('link', { name: 'Open console' }).waitFor()
      await context.visitor.screenshot('standby list')
      await click('End test')
      await page.getByText(/^(Passed|Unconfirmed)$/).waitFor()

      await choose('web', 'Fail over…')
      await context.visitor.screenshot('standby fail over')
      await click('Fail over')
      await page.getByText('No standby VMs', { exact: true }).waitFor()
      await expect.poll(() => context.api.get('/api/v1/vms/web')).toMatchObject({ state: { power: 'running' } })
    })

    it('a user restores the settings that they select', async () => {
      const { page } = context.visitor
      await page.goto('/backups?tab=targets')
      await choose('Off-site', 'Restore settings…')
      await page.getByRole('checkbox', { name: /^Shop/ }).uncheck()
      await context.visitor.screenshot('restore settings')
      expect(await context.visitor.findingsInBothThemes()).toEqual([])
      await click('Restore')
      await expect.poll(() => context.api.get('/api/v1/backup-jobs')).toMatchObject({ items: [{ name: 'Nightly' }] })
      expect(await context.api.get('/api/v1/networks/dmz')).toMatchObject({ config: { vlan: 20 } })
      expect(await context.api.get('/api/v1/folders')).toMatchObject({ items: [] })
    })
  })
}
