import { describe, expect, it } from 'vitest'
import type { SecurityGroup, Vm } from '../../mgmt/api-types.ts'
import { controlsOf } from '../lib/controls.ts'
import { createEdited } from '../lib/edit-forms/edited.ts'
import type { EditForm } from '../lib/edit-forms/row.ts'
import { EDIT_FORMS } from '../lib/edit-forms/table.ts'
import { confirmInBrowser, searchInBrowser } from '../lib/flows.ts'
import { PASSWORD } from '../lib/service.ts'
import { openForm, testEditForms } from './edit-forms.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
const { click, field, fill } = controlsOf(at)
const web = () => at.api.get<Vm>('/api/v1/vms/web')
const closed = () => at.visitor.page.getByRole('dialog').waitFor({ state: 'detached' })
const open = (...steps: EditForm['open']) => openForm(at.visitor.page, steps)

testEditForms(at, EDIT_FORMS.resources, () => createEdited(at.api))

describe('an entry of a list', () => {
  it('keeps the network that a colleague gave to an adapter', async () => {
    await open('/vms/web?tab=hardware', /^Edit the adapter/)
    const [model] = await field('Model').selectOption({ index: 1 })
    const { id: networkId } = await at.api.get<{ id: string }>('/api/v1/networks/lan')
    await at.api.call('PATCH', `/api/v1/vms/web/nics/${(await web()).config.nics[0]?.id}`, { body: { networkId } })
    await click('Save')
    await closed()
    expect((await web()).config.nics).toMatchObject([{ model, networkId }])
  })

  it('merges with changes to the same rule and to others, and does not bring a deleted one back', async () => {
    const path = '/api/v1/security-groups/shop'
    const rules = async () => (await at.api.get<SecurityGroup>(path)).config.rules
    await open('/security-groups/shop', /^Edit .*8000/)
    await fill('Description', 'mine')
    await at.api.change('PATCH', path, { rules: [{ direction: 'outbound' }, { ...(await rules())[0], ports: '9000' }] })
    await click('Save')
    await closed()
    expect(await rules()).toMatchObject([{ direction: 'outbound' }, { ports: '9000', description: 'mine' }])
    await open('/security-groups/shop', /^Edit .*9000/)
    await fill('Description', 'late')
    await at.api.change('PATCH', path, { rules: [] })
    await click('Save')
    await at.visitor.page.getByText('Someone else has deleted this entry').waitFor()
    expect(await rules()).toEqual([])
  })
})

describe('unsaved input', () => {
  it.each([
    { choice: [], theirs: 31, mine: 32, vlan: 32 },
    { choice: ['Use theirs'], theirs: 41, mine: 42, vlan: 41 },
  ])('is shown beside a conflicting value, until the user has chosen $vlan', async ({ choice, theirs, mine, vlan }) => {
    const { page } = at.visitor
    await open('/networks/dmz', 'Edit')
    await page.getByRole('textbox', { name: /^VLAN/ }).fill(String(mine))
    await fill('Description', `with ${mine}`)
    const { config } = await at.api.get<{ config: object }>('/api/v1/networks/dmz')
    await at.api.change('PATCH', '/api/v1/networks/dmz', { config: { ...config, vlan: theirs } })
    await click('Save changes')
    await page.getByText(`VLAN: now “${theirs}”, yours is “${mine}”`).waitFor()
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await at.visitor.screenshot('form with a conflict')
    for (const name of [...choice, 'Save changes']) await click(name)
    await closed()
    expect(await at.api.get('/api/v1/networks/dmz')).toMatchObject({ config: { vlan, description: `with ${mine}` } })
  })

  it('stays with its VM, whichever way leads to another', async () => {
    const { page } = at.visitor
    await open('/vms/web?tab=hardware')
    await page.getByRole('heading', { level: 1, name: 'web' }).waitFor()
    await searchInBrowser(page, 'redis')
    await page.getByRole('option', { name: 'redis', exact: true }).click()
    await page.getByRole('heading', { level: 1, name: 'redis' }).waitFor()
    await page.getByRole('tab', { name: 'Hardware' }).click()
    await click('Edit CPU')
    await fill('CPUs', '3')
    await page.getByRole('tab', { name: 'Summary' }).click()
    await confirmInBrowser(page, 'Keep editing')
    expect(await field('CPUs').inputValue()).toBe('3')
    await page.evaluate('history.back()')
    await confirmInBrowser(page, 'Discard')
    await page.getByRole('heading', { level: 1, name: 'web' }).waitFor()
    await page.getByRole('button', { name: 'Edit CPU', exact: true }).waitFor()
  })

  it('survives Escape in a form that creates, and so does a secret that is shown once', async () => {
    const { page } = at.visitor
    await open('/settings?tab=tokens', 'Create API token')
    await fill('Name', 'script')
    await page.keyboard.press('Escape')
    await page.getByRole('button', { name: 'Keep editing' }).and(page.locator(':focus')).waitFor()
    await at.visitor.screenshot('form that asks')
    await page.keyboard.press('Escape')
    await field('Name').and(page.locator(':focus')).waitFor()
    await click('Create')
    await page.getByRole('button', { name: 'I have copied it' }).press('Escape')
    await click('I have copied it')
  })

  it('outlives the session, but only for its user', async () => {
    const { page, context } = at.visitor
    const login = page.getByRole('dialog', { name: 'Log in' })
    const logInAgain = async (user: string, password: string) => {
      await context.clearCookies()
      await login.getByLabel('User').fill(user)
      await login.getByLabel('Password').click()
      await page.keyboard.press('Escape')
      await page.keyboard.type(password)
      await at.visitor.screenshot('login above a form')
      await page.keyboard.press('Enter')
      await login.waitFor({ state: 'detached' })
    }
    await open('/networks/dmz', 'Edit')
    await fill('Description', 'kept')
    await logInAgain('admin', PASSWORD)
    await click('Save changes')
    await closed()
    expect(await at.api.get('/api/v1/networks/dmz')).toMatchObject({ config: { description: 'kept' } })
    await open('/vms/web?tab=settings')
    await fill('Description', 'private')
    await logInAgain('ada', 'a password for the tests')
    expect(await field('Description').inputValue()).toBe((await web()).config.description)
  })
})
