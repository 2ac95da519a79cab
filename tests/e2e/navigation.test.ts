import { expect, it } from 'vitest'
import type { Visitor } from '../lib/browser.ts'
import { navigate, openAccount, pagesOfNavigation, searchInBrowser } from '../lib/flows.ts'
import { PASSWORD } from '../lib/service.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 2 })
const heading = (name: string, { page }: Visitor = at.visitor) =>
  page.getByRole('heading', { level: 1, name, exact: true }).waitFor()
const selectedTab = (name: string, { page }: Visitor = at.visitor) =>
  page.getByRole('tab', { name, selected: true }).waitFor()

it('an entry of the sidebar leads to all of its pages, also with the keyboard', async () => {
  const { page } = at.visitor
  await navigate(page, 'Storage', 'Volumes')
  await heading('Volumes')
  await page.getByRole('link', { name: 'Storage', exact: true }).and(page.locator('[aria-current=page]')).waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('e2e navigation storage')
  await page.locator('main:focus').waitFor()
  await page.keyboard.press('Shift+Tab')
  await page.keyboard.press('Enter')
  await heading('Images')
  await page.getByRole('link', { name: 'Help', exact: true }).click()
  await page.waitForURL('**/help/images')
})

it('the settings are chosen with the arrow keys, and found by the palette', async () => {
  const { page } = at.visitor
  await navigate(page, 'Settings')
  await page.getByRole('tab', { name: 'API tokens' }).click()
  await page.keyboard.press('ArrowDown')
  await page.keyboard.press('Enter')
  await page.waitForURL('**/settings?tab=single-sign-on')
  await searchInBrowser(page, 'proxy')
  await page.getByRole('option', { name: 'Downloads', exact: true }).click()
  await selectedTab('Downloads')
  await page.getByRole('textbox', { name: 'Proxy URL' }).waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('e2e navigation settings')
})

it('an administrator creates a personal token in the account', async () => {
  const { page } = at.visitor
  await openAccount(page, 'API tokens')
  await page.getByRole('button', { name: 'Create API token' }).click()
  await page.getByRole('dialog').getByLabel('Name').fill('laptop')
  await page.getByRole('dialog').getByRole('button', { name: 'Create' }).click()
  await page.getByRole('button', { name: 'I have copied it' }).click()
  await page.getByRole('row', { name: /admin\/laptop same as owner/ }).waitFor()
})

it('a viewer has an account but no settings, and is not among the sessions of another account', async () => {
  await at.api.post('/api/v1/users', { name: 'vera', role: 'viewer', password: PASSWORD })
  const vera = await at.open()
  await vera.page.goto('/settings?tab=sessions')
  await vera.page.getByLabel('User').fill('vera')
  await vera.page.getByLabel('Password').fill(PASSWORD)
  await vera.page.getByRole('button', { name: 'Log in' }).click()
  await heading('Account', vera)
  await selectedTab('Sessions', vera)
  const hrefs = (await pagesOfNavigation(vera.page)).map(({ href }) => href)
  expect(hrefs).toContain('/timeline')
  expect(hrefs.filter(href => ['/settings', '/audit', '/usage'].includes(href))).toEqual([])

  const { page } = at.visitor
  await page.goto('/settings?tab=sessions')
  await page.getByRole('cell', { name: 'vera' }).waitFor()
  await openAccount(page, 'Sessions')
  await page.getByText('this session').waitFor()
  expect(await page.getByRole('cell', { name: 'vera' }).count()).toBe(0)
  await vera.close()
})

it('a phone reaches the last page of a section, the settings and Help', async () => {
  const phone = await at.open({ viewport: { width: 390, height: 800 }, touch: true })
  const { page } = phone
  await phone.login(PASSWORD)
  await page.getByRole('button', { name: 'Open navigation' }).tap()
  await navigate(page, 'Networking', 'Host networks')
  await heading('Host networks', phone)
  await phone.screenshot('e2e navigation phone')
  expect(await phone.sidewaysOverflow()).toBe(0)
  await page.getByRole('button', { name: 'Open navigation' }).tap()
  await navigate(page, 'Settings')
  await page.getByRole('combobox', { name: 'Settings' }).selectOption('Downloads')
  await page.getByRole('textbox', { name: 'Proxy URL' }).waitFor()
  await phone.screenshot('e2e navigation phone settings')
  expect(await phone.sidewaysOverflow()).toBe(0)
  await page.getByRole('button', { name: 'Account' }).tap()
  await page.getByRole('menuitem', { name: 'Help' }).tap()
  await page.waitForURL('**/help/accounts')
  await phone.close()
})
