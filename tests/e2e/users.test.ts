import { describe, expect, it } from 'vitest'
import { fixture } from './fixture.ts'

const FIRST = 'given by the administrator'
const OWN = 'chosen by ada herself'

describe('users', () => {
  const at = fixture({ setUp: true, seed: 2 })

  it('are created by an administrator', async () => {
    const { page } = at.visitor
    await page.goto('/settings?tab=users')
    await page.getByRole('button', { name: 'Create user' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel('User name').fill('Ada')
    await dialog.getByLabel('Full name').fill('Ada Lovelace')
    expect(await dialog.getByRole('radio', { name: /Grants only/ }).isChecked()).toBe(true)
    await dialog.getByRole('radio', { name: /Operator/ }).check()
    await dialog.getByLabel('Password', { exact: true }).fill(FIRST)
    await dialog.getByLabel('Repeat the password').fill(FIRST)
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('e2e create a user')
    await dialog.getByRole('button', { name: 'Create' }).click()
    await page.getByRole('cell', { name: 'Ada Lovelace' }).waitFor()
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await at.visitor.screenshot('e2e users')
  })

  it('log in, see what their role allows, and lose access at once', async () => {
    const ada = await at.open()
    await ada.page.goto('/login')
    await ada.page.getByLabel('User').fill('ada')
    await ada.page.getByLabel('Password').fill(FIRST)
    await ada.page.getByRole('button', { name: 'Log in' }).click()
    await ada.page.getByRole('heading', { name: 'Dashboard' }).waitFor()
    await ada.page.goto('/account')
    await ada.page.getByRole('tab', { name: 'Profile' }).waitFor()
    expect(await ada.page.getByRole('link', { name: 'Settings' }).count()).toBe(0)
    await ada.page.getByLabel('Current password').fill(FIRST)
    await ada.page.getByLabel('New password').fill(OWN)
    await ada.page.getByLabel('Repeat the password').fill(OWN)
    await ada.page.getByRole('button', { name: 'Change the password' }).click()
    await ada.page.getByText('Password changed').waitFor()

    const { page } = at.visitor
    await page.getByRole('button', { name: 'Edit ada' }).click()
    await page.getByRole('switch', { name: /^Can log in/ }).uncheck()
    await page.getByRole('button', { name: 'Save' }).click()
    await page.getByText('disabled', { exact: true }).waitFor()

    await ada.page.goto('/vms')
    // The name of the last user stays in the form.
    expect(await ada.page.getByLabel('User').inputValue()).toBe('ada')
    await ada.page.getByLabel('Password').fill(OWN)
    await ada.page.getByRole('button', { name: 'Log in' }).click()
    await ada.page.getByText('This user is disabled. Ask an administrator.').waitFor()
    await ada.close()
  })

  it('are deleted', async () => {
    const { page } = at.visitor
    await page.getByRole('button', { name: 'Delete ada' }).click()
    await page.getByRole('alertdialog').getByRole('button', { name: 'Delete' }).click()
    await page.getByRole('cell', { name: 'Ada Lovelace' }).waitFor({ state: 'detached' })
    expect(await page.getByRole('button', { name: 'Delete admin' }).getAttribute('aria-disabled')).toBe('true')
  })
})
