import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Cluster } from '../../mgmt/src/cluster/cluster.schema.ts'
import { feedServer } from '../../mgmt/src/testing/feed-server.ts'
import { KEYS, testBundle } from '../../mgmt/src/testing/update-bundle.ts'
import type { HostUpdate } from '../../mgmt/src/updates/host/update.schema.ts'
import type { RollingState } from '../../mgmt/src/updates/rolling/rolling.schema.ts'
import { SimService } from '../lib/service.ts'
import { fixture } from './fixture.ts'

/** Two hosts are updated and restarted from the page of the first. */
const updateKey = KEYS.publicKey
const at = fixture({ setUp: true, seed: 0, host: 'alpha', updateKey })
let bravo: SimService
beforeAll(async () => {
  bravo = await SimService.start({ seed: 0, host: 'bravo', updateKey })
  await at.addHost(bravo)
})
afterAll(() => bravo?.stop())

const versions = async () => {
  const { members } = await at.api.get<Cluster>('/api/v1/cluster')
  const updates = members.map(({ id }) => at.api.get<HostUpdate>(`/api/v1/hosts/${id}/update`))
  return (await Promise.all(updates)).map(({ running }) => running)
}

it('all hosts are updated with one file', async () => {
  const { page } = at.visitor
  await page.goto('/cluster?tab=updates')
  await page.getByRole('button', { name: 'Update all hosts' }).click()
  const dialog = page.getByRole('dialog')
  const file = join(at.service.stateDir, 'new.lqxupdate')
  writeFileSync(file, testBundle('9.0.0'))
  await dialog.getByLabel('Update file').setInputFiles(file)
  await dialog.getByText('Update to version 9.0.0 in this order').waitFor()
  await dialog.getByText('bravo, alpha', { exact: true }).waitFor()
  await dialog.getByText('While alpha restarts, the configuration cannot be changed', { exact: false }).waitFor()
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('update all hosts')
  const card = page.getByRole('region', { name: 'Rolling update to version 9.0.0' })
  await bravo.holding('reboot', async () => {
    await dialog.getByRole('button', { name: 'Update', exact: true }).click()
    await card.getByText('Running health checks').first().waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('all hosts are being updated')
  })
  await card.getByRole('button', { name: 'Close' }).waitFor({ timeout: 120_000 })
  expect(await versions()).toEqual(['9.0.0', '9.0.0'])
  await card.getByRole('button', { name: 'Close' }).click()
})

it('all hosts are updated to a version of the update feed', async () => {
  await using server = await feedServer(KEYS.privateKey)
  server.publish([server.add('9.1.0', testBundle('9.1.0'))])
  await at.api.change('PUT', '/api/v1/settings/update-feed', { url: server.urlAt('127.0.0.1') })
  const { page } = at.visitor
  await page.getByRole('button', { name: 'Download and update' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByText('Update to version 9.1.0 in this order').waitFor()
  await at.visitor.screenshot('update all hosts from the feed')
  await dialog.getByRole('button', { name: 'Update', exact: true }).click()
  const card = page.getByRole('region', { name: 'Rolling update to version 9.1.0' })
  await card.getByRole('button', { name: 'Close' }).click({ timeout: 120_000 })
  expect(await versions()).toEqual(['9.1.0', '9.1.0'])
})

it('a restart of all hosts stops after the present one, and is not continued', async () => {
  const { page } = at.visitor
  await page.getByRole('button', { name: 'Restart all hosts' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('radio', { name: /^Shut down/ }).check()
  const card = page.getByRole('region', { name: 'Rolling restart' })
  await bravo.holding('reboot', async () => {
    await dialog.getByRole('button', { name: 'Restart', exact: true }).click()
    await card.getByText('Running health checks').first().waitFor()
    await card.getByRole('button', { name: 'Stop after this host' }).click()
    await expect
      .poll(async () => (await at.api.get<RollingState>('/api/v1/cluster/rolling-restart')).current?.status)
      .toBe('stopping')
  })
  await card.getByText('The remaining hosts have not been restarted.').waitFor()
  await card.getByRole('row', { name: /^bravo Done/ }).waitFor()
  await card.getByRole('row', { name: /^alpha Waiting/ }).waitFor()
  await at.visitor.screenshot('the restart of all hosts has stopped')
  await card.getByRole('button', { name: 'Do not continue' }).click()
  await page.getByRole('button', { name: 'Restart all hosts' }).waitFor()
})
