import { readFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import type { VmwareMapping } from '../../mgmt/api-types.ts'
import { demoInventory } from '../../mgmt/src/vmware/sources/estate.sim.ts'
import { artifactPath } from '../lib/artifacts.ts'
import { applyMapping, checkSource, connectAndAssess } from '../lib/vmware/pages.ts'
import { rvtoolsSheets, workbookOf } from '../lib/vmware/rvtools.ts'
import { fixture } from './fixture.ts'

describe('leaving VMware', () => {
  const at = fixture({ setUp: true })
  const press = (name: string) => at.visitor.page.getByRole('button', { name, exact: true }).click()
  const look = async (name: string) => {
    await at.visitor.screenshot(`e2e vmware ${name}`)
    expect(await at.visitor.accessibilityFindings()).toEqual([])
  }

  it('connects, and shows what blocks a VM', async () => {
    const { page } = at.visitor
    const login = { name: 'old', address: 'https://vcenter.example.org/ui', user: 'root', password: 'secret' }
    expect(await connectAndAssess(page, login)).toMatch(/^16 of 22 VMs/)
    await look('assessment')
    await page.getByRole('link', { name: 'Shared disk' }).click()
    await page.getByRole('cell', { name: 'sql-02', exact: true }).click()
    await page.getByRole('dialog').getByText('VMs cannot share a disk here').waitFor()
    await look('blocked VM')
    await press('Close')
    expect(await checkSource(page)).toContain('Passed')
    await look('check')
  })

  it('maps a segment and a single disk as chosen, and the rest as proposed', async () => {
    const { page } = at.visitor
    await page.getByRole('tab', { name: 'Mapping' }).click()
    await page.getByLabel('Network for DMZ').waitFor()
    await look('mapping')
    await page.getByLabel('Put a disk into another pool').fill('shop-db')
    await page.getByRole('option', { name: 'shop-db/Hard disk 2' }).click()
    await page.getByLabel('Pool for shop-db/Hard disk 2').selectOption('local')
    await page.getByLabel('Import tags').uncheck()
    await applyMapping(page, { 'seg-lab': 'none' })
    await page.getByLabel('Import DRS rules').scrollIntoViewIfNeeded()
    await look('applied mapping')
    expect(await at.api.get<VmwareMapping>('/api/v1/vmware-sources/old/mapping')).toMatchObject({
      keepTags: false,
      portGroups: Array(5).fill({ status: 'mapped' }),
      disks: [{ ref: 'vm-106/2001', choice: 'local' }],
    })
  })

  it('asks before it sends a password to another certificate, and shows a refusal at its field', async () => {
    const dialog = at.visitor.page.getByRole('dialog')
    await press('Edit')
    await dialog.getByLabel('Address', { exact: true }).fill('other.example.org')
    await dialog.getByLabel('Password', { exact: true }).fill('wrong')
    await press('Save')
    await dialog.getByText('not the certificate that was accepted').waitFor()
    expect(await dialog.getByRole('button', { name: 'Save' }).isDisabled()).toBe(true)
    await dialog.getByLabel('Accept this certificate').check()
    await press('Save')
    await dialog.locator('[type=password][aria-invalid]').waitFor()
    await look('certificate')
  })

  it('shows in a new wave what blocks a VM', async () => {
    const { page } = at.visitor
    const wave = { name: 'first', vmwareSourceId: 'old', vms: ['shop-web-01', 'erp'] }
    const { id } = await at.api.post<{ id: string }>('/api/v1/import-waves', wave)
    await page.goto(`/vmware/waves/${id}`)
    await page.getByRole('row', { name: 'erp' }).getByText('Blocked').waitFor()
    await page.getByRole('row', { name: 'shop-web-01' }).getByText('Planned').waitFor()
    await look('wave with a blocked VM')
  })

  it('assesses an RVTools export for planned hosts, downloads it and prints it', async () => {
    const { page } = at.visitor
    const workbook = workbookOf(rvtoolsSheets(demoInventory().vms))
    const choose = (buffer: Buffer) =>
      page.locator('[type=file]').setInputFiles({ name: 'estate.xlsx', mimeType: 'application/zip', buffer })
    await page.goto('/vmware')
    await page.getByRole('link', { name: 'Assess RVTools export' }).click()
    await choose(workbook.subarray(0, 500))
    await page.getByText('estate.xlsx is damaged or truncated').waitFor()
    await choose(workbook)
    await press('Plan hardware')
    const planned = { Hosts: 3, 'CPU threads per host': 16, 'Memory per host': 32, 'Shared storage': 2000 }
    for (const [name, value] of Object.entries(planned)) await page.getByRole('spinbutton', { name }).fill(`${value}`)
    await press('Assess')
    await page.getByText('18 of 22 VMs can be imported. The VMs fit, but not with one host failed.').waitFor()
    await look('rvtools')

    await page.getByRole('link', { name: 'Raw device mapping' }).click()
    await page.getByRole('row', { name: 'erp' }).waitFor()
    await page.getByRole('tab', { name: 'Assessment' }).click()
    await page.getByRole('link', { name: 'connect to vCenter or ESXi' }).click()
    await page.getByRole('alertdialog', { name: 'Leave this assessment?' }).waitFor()
    await press('Cancel')

    const [download] = await Promise.all([page.waitForEvent('download'), press('Download CSV')])
    expect(await readFile(await download.path(), 'utf8')).toContain('"erp","vm-113","blocked"')
    await at.visitor.theme('dark')
    const pdf = await page.pdf({ path: artifactPath('e2e vmware assessment.pdf') })
    // The application itself would be cut off after one page.
    expect(pdf.toString('latin1').match(/\/Type \/Page\b/g)?.length).toBeGreaterThan(1)
  })
})
