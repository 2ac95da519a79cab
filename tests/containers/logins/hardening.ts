import { once } from 'node:events'
import { connect } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { SyslogReceiver } from '../../lib/syslog.ts'
import { until } from '../../lib/wait.ts'
import { PASSWORD, type StageContext, TASK_MS } from '../../system/context.ts'
import { logIn, newVisitor, ROUTER } from './users.ts'

const ASSIGNED = 'velvet otter harbour nine'
const CHOSEN = 'granite heron pillow seven'

export function hardeningStage(context: StageContext): void {
  /** Whether a client with only a cipher of TLS 1.2 in CBC mode can connect. */
  async function acceptsCbc(): Promise<boolean> {
    const { hostname, port } = new URL(context.api.url)
    const ciphers = 'ECDHE-ECDSA-AES128-SHA:ECDHE-RSA-AES128-SHA'
    const options = { ciphers, maxVersion: 'TLSv1.2', rejectUnauthorized: false } as const
    const socket = connect(Number(port || 443), hostname, options)
    return await once(socket, 'secureConnect')
      .then(
        () => true,
        () => false,
      )
      .finally(() => socket.destroy())
  }

  it('one click applies the recommended settings, and the administrator stays in', async () => {
    expect(await acceptsCbc()).toBe(true)
    const { page } = context.visitor
    await page.goto('/settings?tab=security')
    await page.getByRole('button', { name: 'Apply recommended settings' }).click()
    await page.getByRole('switch', { name: /^Allow only modern TLS ciphers/, checked: true }).waitFor()
    await page.getByText('Add a second factor to your own account').waitFor()
    expect(await context.visitor.accessibilityFindings()).toEqual([])
    await context.visitor.screenshot('security recommended')
    expect(await acceptsCbc()).toBe(false)
    expect((await logIn(context.api, { username: 'admin', password: PASSWORD })).status).toBe(200)
  })

  it('a new user replaces her password, and enters it to create a token', async () => {
    await context.api.post('/api/v1/users', { name: 'radia', role: 'viewer', password: ASSIGNED })
    const radia = await newVisitor(context)
    onTestFinished(() => radia.close())
    const { page } = radia
    await page.goto('/account?tab=tokens')
    await page.getByLabel('User').fill('radia')
    await page.getByLabel('Password').fill(ASSIGNED)
    await page.getByRole('button', { name: 'Log in' }).click()
    for (const label of ['New password', 'Repeat the password']) await page.getByLabel(label).fill('P@ssw0rd12345')
    await page.getByRole('button', { name: 'Save and log in' }).click()
    await page.getByText('This password is too easy to guess').waitFor()
    await page.getByLabel('New password').fill(CHOSEN)
    await page.getByLabel('Repeat the password').fill(CHOSEN)
    await radia.screenshot('security new password')
    await page.getByRole('button', { name: 'Save and log in' }).click()
    await page.getByRole('button', { name: 'Create API token' }).first().click()
    await page.getByRole('dialog').getByLabel('Name').fill('script')
    await page.getByLabel('Your password').fill(CHOSEN)
    await page.getByRole('button', { name: 'Create', exact: true }).click()
    await page.getByText('This is the only time the secret is shown').waitFor()
  })

  it('a refused read reaches the syslog server, with the address of the client behind a trusted proxy', async () => {
    const receiver = await SyslogReceiver.listen(ROUTER)
    onTestFinished(() => receiver.close())
    const { items } = await context.api.get<{ items: { hostId: string; from: string }[] }>('/api/v1/audit?limit=1')
    const forwarding = `/api/v1/hosts/${items[0]?.hostId}/log-forwarding`
    const config = { enabled: true, server: ROUTER, port: receiver.port, ca: receiver.certificate }
    await context.api.change('PUT', forwarding, config)

    const { page } = context.visitor
    await page.getByLabel('Trusted proxies').fill(items[0]?.from ?? '')
    await page.getByRole('button', { name: 'Save', exact: true }).click()
    await page.getByText('Trusted proxies saved').waitFor()
    const { api } = await logIn(context.api, { username: 'radia', password: CHOSEN })
    await api.call('GET', '/api/v1/users', { headers: { 'x-forwarded-for': '203.0.113.9' } })
    const line = await until(
      'the record has arrived',
      () => receiver.messages.find(each => each.includes('api.read')),
      {
        deadlineMs: TASK_MS,
      },
    )
    const { audit } = JSON.parse(line.slice(line.indexOf('{')))
    expect(audit).toMatchObject({ who: 'radia', from: '203.0.113.9', target: 'users', status: 403 })
    await context.api.change('PUT', forwarding, { enabled: false, server: '' })
  })
}
