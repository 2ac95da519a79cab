import { join } from 'node:path'
import type { Locator } from 'playwright-core'
import { afterAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { pin } from '../lib/tls.ts'
import { lqxVariables, Workstation } from '../lib/workstation.ts'
import { fixture } from './fixture.ts'

describe('automation', () => {
  const at = fixture({ setUp: true, seed: 3 })
  const user = new Workstation()
  afterAll(() => user[Symbol.dispose]())

  /** The three formats of a form. Copying must send no change. */
  async function copy(form: Locator, picture?: string) {
    const { page } = at.visitor
    const methods = new Set(['GET'])
    page.on('request', request => request.url().includes('dryRun=true') || methods.add(request.method()))
    await form.getByRole('button', { name: 'Copy as' }).click()
    const dialog = page.getByRole('dialog', { name: 'Copy as' })
    const read = async (name: string) => {
      await dialog.getByRole('tab', { name }).click()
      const panel = dialog.getByRole('tabpanel', { name })
      return (await panel.locator('code').or(panel.getByText('no Terraform resource')).textContent()) ?? ''
    }
    const formats = { terraform: await read('Terraform'), curl: await read('curl'), lqx: await read('lqx') }
    if (picture) {
      await at.visitor.screenshot(picture)
      expect(await at.visitor.findingsInBothThemes()).toEqual([])
    }
    await page.keyboard.press('Escape')
    await dialog.waitFor({ state: 'detached' })
    expect([...methods]).toEqual(['GET'])
    return formats
  }

  it('offers the downloads', async () => {
    const { page } = at.visitor
    await page.goto('/account?tab=automation')
    for (const file of ['lqx.tgz', 'limiquantix-core.tar.gz']) {
      const download = page.waitForEvent('download')
      await page.getByRole('link', { name: `Download ${file}` }).click()
      await (await download).saveAs(join(user.home, file))
    }
    await at.visitor.screenshot('e2e automation')
    expect(await user.run('tar -tzf limiquantix-core.tar.gz')).toContain('MANIFEST.json')
    await user.install('./lqx.tgz')
    user.write('host.pem', (await pin(at.api.url)).ca)
    Object.assign(user.env, await lqxVariables(at.api), { CURL_CA_BUNDLE: 'host.pem', no_proxy: '*' })
  })

  it('has a reference of the API', async () => {
    const { page } = at.visitor
    await page.getByLabel('Search operations').fill('post createVm')
    await page.getByText('POST /api/v1/vms', { exact: true }).click()
    await page.getByText('lqx vm create', { exact: true }).waitFor()
    await at.visitor.screenshot('e2e API reference')
    await page.getByText('disks', { exact: true }).click()
    await page.getByText('sizeGiB integer · 1 to 65536').waitFor()
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
  })

  it('a copied command creates the same VM as the form', async () => {
    const { page } = at.visitor
    await page.goto('/vms/new')
    await expect.poll(() => page.getByLabel('Name').inputValue()).not.toBe('')
    await page.getByRole('combobox', { name: 'ISO' }).click()
    await page.getByRole('option').first().click()
    await page.getByLabel('Name').fill('copied')
    const { lqx, terraform } = await copy(page.locator('form'), 'e2e copy a VM')
    expect(terraform).toContain('resource "limiquantix_vm" "copied"')
    await user.run(lqx)
    await page.getByLabel('Name').fill('clicked')
    await page.getByRole('button', { name: 'Create and start' }).click()
    const settings = async (name: string) =>
      JSON.parse(JSON.stringify((await at.api.get<Vm>(`/api/v1/vms/${name}`)).config), (key, value) =>
        /^(id|mac|serial|volumeId|biosUuid|generationId)$/.test(key) ? undefined : value,
      )
    await expect.poll(() => settings('clicked')).toEqual(await settings('copied'))
  })

  it('a dialog is copied without its password, and stays open', async () => {
    const { page } = at.visitor
    const [fullName, password] = [`O'Neil "$HOME"`, 'a long secret phrase']
    await page.goto('/settings?tab=users')
    await page.getByRole('button', { name: /^(Create|Add) user/ }).click()
    const form = page.getByRole('dialog')
    await form.getByRole('button', { name: 'Copy as' }).click()
    await page.getByText('Nothing to copy').first().waitFor()
    await form.getByRole('textbox').first().fill('ada')
    await form.getByLabel('Full name').fill(fullName)
    for (const field of await form.locator('[type=password]').all()) await field.fill(password)
    const formats = await copy(form, 'e2e copy a dialog')
    expect(JSON.stringify(formats)).not.toContain(password)
    expect(await form.getByLabel('Full name').inputValue()).toBe(fullName)
    await user.run(formats.curl, { PASSWORD: password })
    expect(await user.run('lqx user show ada -c fullName')).toBe(fullName)
    expect((await at.api.as().call('POST', '/api/v1/session', { body: { username: 'ada', password } })).status).toBe(
      200,
    )
  })

  it('an edit can be copied, and does not overwrite what another user has changed', async () => {
    const { page } = at.visitor
    await page.goto('/pools')
    await page.getByRole('button', { name: 'Edit shared', exact: true }).click()
    const form = page.getByRole('dialog', { name: 'Edit shared' })
    const description = form.getByLabel('Description')
    await description.fill('theirs')
    await user.run((await copy(form)).lqx)
    await description.fill('mine')
    await form.getByRole('button', { name: 'Save' }).click()
    await form.getByText('Description: now “theirs”, yours is “mine”').waitFor()
    await form.getByRole('button', { name: 'Use theirs' }).click()
    await form.getByLabel('Name').fill('renamed')
    await form.getByRole('button', { name: 'Save' }).click()
    await form.waitFor({ state: 'detached' })
    expect(await at.api.get('/api/v1/pools/renamed')).toMatchObject({ config: { description: 'theirs' } })
  })

  it('a form for several VMs gives a command for each', async () => {
    const { page } = at.visitor
    await page.goto('/vms')
    for (const name of [/copied/, /clicked/]) await page.getByRole('row', { name }).getByRole('checkbox').check()
    await page.getByRole('row', { name: /copied/ }).click({ button: 'right' })
    await page.getByRole('menuitem', { name: /Take snapshot/ }).click()
    await user.run((await copy(page.getByRole('dialog'))).lqx)
    for (const name of ['copied', 'clicked'])
      expect(await at.api.get(`/api/v1/vms/${name}/snapshots`)).toMatchObject({ items: [{}] })
  })
})
