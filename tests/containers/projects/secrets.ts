import { expect, it } from 'vitest'
import type { StageContext } from '../../system/context.ts'

const SECRET = 'never-shown-to-anyone-at-all'

/** Needs a host without secrets. */
export function secretsStage(context: StageContext): void {
  it('lists secrets with their users, and leads to where they are replaced', async () => {
    const { page } = context.visitor
    await page.goto('/settings?tab=secrets')
    await page.getByText('No secrets yet').waitFor()
    const channel = {
      name: 'On call',
      type: 'webhook',
      enabled: false,
      url: `http://127.0.0.1/${SECRET}`,
      secret: SECRET,
    }
    await context.api.post('/api/v1/notification-channels', channel)
    await context.api.change('PUT', '/api/v1/settings/proxy', { url: '127.0.0.1:3128', user: 'ada', password: SECRET })
    await page.reload()
    await page.getByRole('row', { name: /HTTP proxy Password Encrypted/ }).waitFor()
    expect(JSON.stringify(await context.api.get('/api/v1/settings/secrets'))).not.toContain(SECRET)
    await page
      .getByRole('row', { name: /Notification channel On call URL/ })
      .getByRole('link')
      .click()
    await page.getByRole('tab', { name: 'Notifications', selected: true }).waitFor()
  })

  it('rotates the keys, which leaves the secrets and their dates as they are', async () => {
    const { page } = context.visitor
    const before = await context.api.get('/api/v1/settings/secrets')
    await page.goto('/settings?tab=secrets')
    await page.getByText('Last rotated: never').waitFor()
    await page.getByRole('button', { name: 'Rotate keys' }).click()
    await page.getByRole('alertdialog').getByRole('button', { name: 'Rotate' }).click()
    await page.getByText(/Last rotated: (?!never)/).waitFor()
    await page.getByRole('alertdialog').waitFor({ state: 'detached' })
    expect(await context.api.get('/api/v1/settings/secrets')).toEqual(before)
    expect(await context.visitor.accessibilityFindings()).toEqual([])
    await context.visitor.screenshot('secrets')
  })
}
