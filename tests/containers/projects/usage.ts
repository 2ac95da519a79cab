import { readFile } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { DEFAULT_PROJECT_ID } from '../../../mgmt/src/core/api/project-id.ts'
import type { StageContext } from '../../system/context.ts'

/** Leaves the VM `metered` running, and the project `default` without a quota. */
export function usageStage(context: StageContext): void {
  it('an administrator sets prices, and exports what a running VM has cost', async () => {
    const { page } = context.visitor
    await page.goto('/usage')
    await context.createVm({ name: 'metered', disks: [{ sizeGiB: 1, bus: 'virtio' }], start: true })
    await context.api.get('/api/v1/usage')
    await page.getByRole('button', { name: 'Edit prices' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel('Currency').fill('eur')
    await dialog.getByLabel('CPU').fill('1,000')
    await dialog.getByText('Enter a number such as 1.5.').waitFor()
    await dialog.getByLabel('CPU').fill('360000,5')
    await dialog.getByRole('button', { name: 'Save' }).click()
    await page.getByRole('row', { name: /^default .* [1-9][\d,.]+ EUR$/ }).waitFor()
    expect(await context.api.get('/api/v1/prices')).toMatchObject({ cpu: 360_000.5 })
    expect(await context.visitor.accessibilityFindings()).toEqual([])
    await context.visitor.screenshot('usage and cost')

    const download = page.waitForEvent('download')
    await page.getByRole('button', { name: 'Export CSV' }).click()
    expect(await readFile(await (await download).path(), 'utf8')).toMatch(/\r\n[\d-]+,"default",.*,EUR\r\n$/)
  })

  it('a project shows its quota, which an administrator sets, and its usage', async () => {
    const { page } = context.visitor
    await page.goto(`/projects/${DEFAULT_PROJECT_ID}?tab=quota`)
    const setMemory = async (gibibytes: string) => {
      await page.getByRole('button', { name: 'Edit quota' }).click()
      await page.getByRole('dialog').getByLabel('Memory').fill(gibibytes)
      await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click()
      await page.getByRole('dialog').waitFor({ state: 'detached' })
    }
    await setMemory('1')
    await page.getByText('256 MiB of 1 GiB').waitFor()
    await expect(context.api.post('/api/v1/vms', { name: 'db' })).rejects.toThrow('quota for memory')
    await context.visitor.screenshot('quota')
    await setMemory('')
    await page.getByRole('tab', { name: 'Usage' }).click()
    await page.getByRole('row', { name: /EUR$/ }).waitFor()
  })
}
