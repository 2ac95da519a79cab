import { describe, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { isoWith } from '../../mgmt/src/vms/cloud-init/seed-iso.rules.ts'
import { fixture } from './fixture.ts'

describe('Windows', () => {
  const at = fixture({ setUp: true, seed: 0 })
  const field = (label: string) => at.visitor.page.getByLabel(label, { exact: true })
  const button = (name: string) => at.visitor.page.getByRole('button', { name, exact: true })
  const shown = (text: string) => at.visitor.page.getByText(text).first().waitFor()

  it('is recognised by the label of its ISO, and installed unattended', async () => {
    const { page } = at.visitor
    await page.goto('/vms/new')
    const chooser = page.waitForEvent('filechooser')
    await button('Upload image').click()
    await (await chooser).setFiles({
      name: 'download.iso',
      mimeType: 'application/octet-stream',
      buffer: isoWith('SSS_X64FRE_DE-DE', {}),
    })
    await button('Upload').click()
    await page.getByRole('switch', { name: 'Install unattended (preview)' }).click()
    expect(await field('Language').inputValue()).toBe('de-DE')
    await field('Name').fill('base-2011')
    await field('Password').fill('Correct horse 1')
    await field('Product key').fill('12345')
    await button('Create only').click()
    await shown('five groups')
    await at.visitor.screenshot('windows create')
    await field('Product key').fill('')
    await button('Create only').click()
    await shown('Waiting for the unattended setup')
  })

  it('warns about BitLocker before it updates the certificates', async () => {
    await button('Update certificates').click()
    await shown('BitLocker will ask for its recovery key')
    await at.visitor.screenshot('windows certificates')
    await at.visitor.page.getByRole('checkbox', { name: /Encryption is off/ }).click()
    await button('Update').click()
    await button('Update certificates').waitFor({ state: 'detached' })
  })

  it('customises a clone, and says that it has not joined its domain', async () => {
    const { page } = at.visitor
    await button('Actions').click()
    await page.getByRole('menuitem', { name: 'Clone…' }).click()
    await field('Name').fill('no-dc')
    await page.getByRole('checkbox', { name: 'Customise Windows (preview)' }).click()
    await field('Password').fill('Correct horse 1')
    await page.getByRole('switch', { name: 'Join a domain' }).click()
    await field('Domain').fill('corp.example.org')
    await field('Domain user').fill('join')
    await field('Domain password').fill('Battery staple 2')
    await page.getByRole('checkbox', { name: 'Start after cloning' }).click()
    await at.visitor.screenshot('windows clone')
    await button('Clone').click()
    await field('Domain').waitFor({ state: 'detached' })
    await page.goto(`/vms/${(await at.api.get<Vm>('/api/v1/vms/no-dc')).id}`)
    await shown('Windows has not joined the domain')
    await button('Dismiss').first().click()
    await page.getByText('Windows has not joined').waitFor({ state: 'detached' })
  })
})
