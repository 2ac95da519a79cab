import { text } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import type { HostUps } from '../../mgmt/src/host/ups/ups.schema.ts'
import { NUT_LOGIN, startNutServer } from '../../mgmt/src/testing/nut-server.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true })

it('runs the self-test, shows a failure with its remedy, and downloads the report', async () => {
  const { page } = at.visitor
  await page.goto(`/hosts/${(await at.hostNamed('bravo')).id}?tab=hardware`)
  const card = page.getByRole('region', { name: 'Self-test' })
  await card.getByRole('button', { name: 'Run self-test' }).click()
  await page.getByRole('option', { name: 'uplink' }).waitFor({ state: 'attached' })
  await at.visitor.screenshot('self-test dialog')
  await page.getByRole('dialog').getByRole('button', { name: 'Run', exact: true }).click()
  await card.getByText('Replace failing or worn disks').waitFor()
  await card.getByText('Passed and skipped checks').click()
  await card.getByText('Virtual hardware for Windows').waitFor()
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    card.getByRole('link', { name: 'Download report' }).click(),
  ])
  expect(download.suggestedFilename()).toMatch(/^limiquantix-self-test-.*\.json$/)
  expect(JSON.parse(await text(await download.createReadStream()))).toMatchObject({ status: 'failed' })
  await at.visitor.screenshot('self-test result')
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
})

it('configures a UPS for all hosts, and shows an outage', async () => {
  const { page } = at.visitor
  const nut = await startNutServer()
  onTestFinished(nut.stop)
  await page.goto(`/hosts/${(await at.hostNamed('sim-host')).id}`)
  await page.getByRole('button', { name: 'Configure UPS' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('UPS address').fill(`rack@127.0.0.1:${nut.port}`)
  await dialog.getByLabel('NUT user').fill(NUT_LOGIN.user)
  await dialog.getByLabel('Password', { exact: true }).fill(NUT_LOGIN.password)
  await dialog.getByLabel('Apply to all hosts').check()
  await at.visitor.screenshot('ups dialog')
  await dialog.getByRole('button', { name: 'Save' }).click()
  await page.getByText('On mains power').waitFor()
  const { state } = await at.api.get<HostUps>(`/api/v1/hosts/${(await at.hostNamed('bravo')).id}/ups`)
  expect(state.devices).toMatchObject([{ status: 'online', problem: null }])

  await nut.report('OB', 40)
  await page.getByText('The VMs were shut down for a power outage').scrollIntoViewIfNeeded()
  await at.visitor.screenshot('ups outage')
})
