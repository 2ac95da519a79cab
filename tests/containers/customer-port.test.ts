import { expect, it, onTestFinished } from 'vitest'
import { ApiClient } from '../lib/api.ts'
import { US } from '../system/changes.ts'
import { PASSWORD, type StageContext } from '../system/context.ts'
import { onContainer } from './lab/suite.ts'
import { logIn, newVisitor } from './logins/users.ts'

const PORT = 8443
const SETTINGS = '/api/v1/settings/customer-port'
const ANA = { username: 'ana', password: 'granite heron pillow seven' }

export function customerPortStage(context: StageContext): void {
  const url = () => `https://${new URL(context.api.url).hostname}:${PORT}`
  const isReachable = () =>
    ApiClient.connect(url()).then(
      () => true,
      () => false,
    )
  const leftOnHost = () => context.run(`ss -Hltn sport = :${PORT}; nft list tables | grep customers || true`)

  it('is opened in the browser, and serves a customer but no administrator', async () => {
    const { api, visitor } = context
    expect((await leftOnHost()).trim()).toBe('')
    await api.post('/api/v1/projects', { name: 'acme', poolIds: ['local'] })
    await api.post('/api/v1/users', { name: ANA.username, role: 'none', password: ANA.password })
    await api.post('/api/v1/grants', { user: ANA.username, roleId: 'administrator', projectId: 'acme' })
    await context.createVm({ name: 'shop', projectId: 'acme', memoryMiB: 128, start: true })

    await visitor.page.goto('/settings?tab=security')
    const form = visitor.page.getByRole('form', { name: 'Customer port' })
    await form.getByRole('checkbox').check()
    await form.getByLabel('Allowed source networks').fill(US)
    await form.getByRole('button', { name: 'Save' }).click()
    await visitor.page.getByText('Customer port saved').waitFor()
    await visitor.screenshot('customer port')
    expect(await visitor.accessibilityFindings()).toEqual([])
    // The service restarts later.
    await visitor.page.goto('about:blank')

    const outside = await ApiClient.connect(url())
    expect((await logIn(outside, { username: 'admin', password: PASSWORD })).status).toBe(401)
    for (const path of ['/setup', '/cluster/pairing'])
      expect((await outside.call('POST', `/api/v1${path}`, { body: {} })).status, path).toBe(404)

    const ana = await newVisitor(context)
    onTestFinished(() => ana.close())
    const { page } = ana
    await page.goto(`${url()}/login`)
    await page.getByLabel('User', { exact: true }).fill(ANA.username)
    await page.getByLabel('Password').fill(ANA.password)
    await page.getByRole('button', { name: 'Log in' }).click()
    await page.getByRole('navigation').first().waitFor({ state: 'attached' })
    const screen = page.waitForEvent('websocket').then(socket => socket.waitForEvent('framereceived'))
    await page.goto(`${url()}/vms/${(await api.get<{ id: string }>('/api/v1/vms/shop')).id}?tab=console`)
    expect(String((await screen).payload)).toMatch(/^RFB /)
    await ana.screenshot('customer port console')
    expect(ana.problems).toEqual([])
  })

  it('has a firewall that follows the setting, also after a restart, and leaves nothing when it is off', async () => {
    const set = (settings: object) => context.api.change('PUT', SETTINGS, { enabled: true, ...settings })
    await set({ sources: ['192.0.2.0/24'] })
    expect(await isReachable()).toBe(false)
    await context.run('nft delete table inet limiquantix_customers; systemctl restart limiquantixd')
    await expect.poll(leftOnHost).toMatch(/LISTEN.*limiquantix_customers/s)
    expect(await isReachable()).toBe(false)
    await set({ sources: [] })
    expect(await isReachable()).toBe(true)
    await set({ enabled: false, sources: [US] })
    expect((await leftOnHost()).trim()).toBe('')
  })
}

onContainer({ title: 'the customer port', name: 'customer-port', browser: true, stages: [customerPortStage] })
