import { readFile } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { DEFAULT_PROJECT_ID } from '../../mgmt/src/core/api/project-id.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0, host: 'alpha' })

it('an administrator sets prices, and exports what a running VM has cost', async () => {
  const { page } = at.visitor
  await page.goto('/usage')
  await taskDone(at.api, await at.api.post('/api/v1/vms', { name: 'web', disks: [{ sizeGiB: 10 }], start: true }))
  await at.api.get('/api/v1/usage')
  await page.getByRole('button', { name: 'Edit prices' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Currency').fill('eur')
  await dialog.getByLabel('CPU').fill('1,000')
  await dialog.getByText('Enter a number such as 1.5.').waitFor()
  await dialog.getByLabel('CPU').fill('360000,5')
  await dialog.getByRole('button', { name: 'Save' }).click()
  await page.getByRole('row', { name: /^default .* [1-9][\d,.]+ EUR$/ }).waitFor()
  expect(await at.api.get('/api/v1/prices')).toMatchObject({ cpu: 360_000.5 })
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('usage and cost')

  const download = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Export CSV' }).click()
  expect(await readFile(await (await download).path(), 'utf8')).toMatch(/\r\n[\d-]+,"default",.*,EUR\r\n$/)
})

it('a project shows its quota, which an administrator sets, and its usage', async () => {
  const { page } = at.visitor
  await page.goto(`/projects/${DEFAULT_PROJECT_ID}?tab=quota`)
  await page.getByRole('button', { name: 'Edit quota' }).click()
  await page.getByRole('dialog').getByLabel('Memory').fill('3')
  await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click()
  await page.getByText('2 GiB of 3 GiB').waitFor()
  await expect(at.api.post('/api/v1/vms', { name: 'db' })).rejects.toThrow('quota for memory')
  await at.visitor.screenshot('quota')
  await page.getByRole('tab', { name: 'Usage' }).click()
  await page.getByRole('row', { name: /EUR$/ }).waitFor()
})
