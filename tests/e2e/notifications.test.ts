import { json } from 'node:stream/consumers'
import { afterAll, expect, it } from 'vitest'
import { mailReceiver, webReceiver } from '../../mgmt/src/testing/receivers.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, host: 'alpha', seed: 0 })
const servers = new AsyncDisposableStack()
const mail = servers.use(await mailReceiver({ disabledCommands: ['STARTTLS', 'AUTH'] }))
const web = servers.use(await webReceiver())
afterAll(() => servers.disposeAsync())

const dialog = () => at.visitor.page.getByRole('dialog')
const field = (label: string) => dialog().getByLabel(label, { exact: true })
const click = (name: string) => at.visitor.page.getByRole('button', { name, exact: true }).click()
const open = (name: string) => at.visitor.page.getByRole('tab', { name }).click()
const shown = (text: string) => at.visitor.page.getByText(text).first().waitFor()
async function look(name: string): Promise<void> {
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot(`notifications ${name}`)
}

it('an email channel is created and tested', async () => {
  await at.visitor.page.goto('/alerts?tab=notifications')
  await click('Create channel')
  await field('Name').fill('Operations')
  await field('SMTP server').fill(mail.settings.server)
  await field('Encryption').selectOption('none')
  await field('Sender address').fill('lqx@example.test')
  await field('Recipients').fill('"Lovelace, Ada" <ada@example.test>; ops@example.test,')
  await look('channel')
  await click('Create')
  await click('Send test to Operations')
  await shown('Test message sent to Operations')
  expect(mail.mails).toMatchObject([{ to: ['ada@example.test', 'ops@example.test'] }])
})

it('an edited channel keeps its URL, and a failed test says why', async () => {
  web.accepts = () => false
  await click('Create channel')
  await field('Name').fill('Chat')
  await field('Type').selectOption('slack')
  await field('Webhook URL').fill(`${web.url}/token`)
  await click('Create')
  await click('Edit Chat')
  await field('Severity').selectOption('info')
  await click('Save')
  await click('Send test to Chat')
  await shown('responded with 503')
})

it('the alert of a new rule is sent, and each channel shows its status', async () => {
  await open('Rules')
  await click('Create rule')
  await field('Name').fill('Spare capacity')
  await field('Applies to').selectOption('pools')
  await field('Metric').selectOption('freeBytes')
  expect(await field('Condition').inputValue()).toBe('below')
  await field('Condition').selectOption('above')
  await field('Threshold').fill('1.5')
  await field('Duration').fill('0')
  await look('rule')
  await click('Create')
  await shown('Free space above 1.5 GiB')
  const isSent = () => mail.mails.some(({ content }) => content.includes('Warning: Spare capacity on local'))
  await until('the email arrives', isSent, { deadlineMs: 60_000 })
  await open('Notifications')
  await shown('Healthy')
  await shown('Next attempt')
  await look('channels')
})

it('an alert is silenced, and the silence deleted', async () => {
  await open('Active')
  await click('Silence: Spare capacity on local')
  await field('Name').fill('Expected')
  await look('silence')
  await click('Create')
  const row = at.visitor.page.getByRole('listitem').filter({ hasText: 'Spare capacity on local' })
  await row.getByText(/^Silenced until /).waitFor()
  expect(await row.getByRole('button', { name: /^Silence:/ }).count()).toBe(0)
  await look('silenced alert')
  await open('Silences')
  await at.visitor.page.getByRole('cell', { name: 'Spare capacity on local' }).waitFor()
  await click('Delete Expected')
  await click('Delete')
  await shown('No silences')
})

it('a dashboard for Grafana is downloaded', async () => {
  const { page } = at.visitor
  await page.goto('/settings?tab=prometheus')
  const link = page.getByRole('link', { name: 'Grafana dashboard: hosts' })
  const [download] = await Promise.all([page.waitForEvent('download'), link.click()])
  expect(await json(await download.createReadStream())).toMatchObject({ uid: 'limiquantix-hosts' })
  await look('prometheus')
})
