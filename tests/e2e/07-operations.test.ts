import { describe, expect, it } from 'vitest'
import type { HostKeyboard } from '../../mgmt/src/host/keyboard/keyboard.schema.ts'
import type { HostTime } from '../../mgmt/src/host/time/time.schema.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

describe('monitoring a host', () => {
  const at = fixture({ setUp: true })

  it('shows its hardware, and which disk is about to fail', async () => {
    const { page } = at.visitor
    await page.goto(`/hosts/${(await at.hostNamed('bravo')).id}`)
    await page.getByRole('tab', { name: 'Hardware' }).click()
    const disks = page.getByRole('region', { name: 'Disks', exact: true })
    await disks.getByRole('row', { name: /sda.*Failing.*412 bad sectors/ }).waitFor()
    await disks.getByRole('row', { name: /nvme0n1.*Healthy/ }).waitFor()
    await page.getByText('Memory modules: 128 GiB in 4 modules, 4 empty slots').waitFor()
    await page.getByText('Ethernet Controller E810-XXV for SFP').first().waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('hardware')
  })

  it('shows missing values as not reported', async () => {
    const { page } = at.visitor
    await page.goto(`/hosts/${(await at.hostNamed('charlie')).id}?tab=hardware`)
    await page.getByText('No BMC found').waitFor()
    await page.getByText('The firmware reports no memory module details.').waitFor()
    await page.getByText('No temperature sensors found.').waitFor()
  })

  it('sets time zone and servers, and shows when they respond', async () => {
    const { page } = at.visitor
    const { id } = await at.hostNamed('bravo')
    await page.goto(`/hosts/${id}?tab=time`)
    await page.getByText('Synchronised', { exact: true }).waitFor()
    const save = page.getByRole('button', { name: 'Save' })
    await until('nothing is to be saved', async () => (await save.getAttribute('aria-disabled')) === 'true')
    await page.getByRole('combobox', { name: 'Time zone' }).fill('Tokyo')
    await page.getByRole('option', { name: 'Asia/Tokyo' }).click()
    await page.getByLabel('Time servers').fill('error.example.org')
    await save.click()
    await page.getByText('Not synchronised', { exact: true }).waitFor()
    await save.and(page.locator(':not([aria-busy])')).waitFor()
    await page.getByLabel('Time servers').fill('ntp1.example.org, ntp2.example.org')
    await save.click()
    await page.getByText('Synchronised', { exact: true }).waitFor()
    const { config } = await at.api.get<HostTime>(`/api/v1/hosts/${id}/time`)
    expect(config.ntpServers).toEqual(['ntp1.example.org', 'ntp2.example.org'])
    expect(config.timeZone).toBe('Asia/Tokyo')
    expect(await page.getByLabel('Time servers').inputValue()).toBe('ntp1.example.org\nntp2.example.org')
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('time')
  })

  it('sets the keyboard layout of the host, which is found by typing', async () => {
    const { page } = at.visitor
    const { id } = await at.hostNamed('bravo')
    await page.goto(`/hosts/${id}`)
    const card = page.getByRole('region', { name: 'Console' })
    await card.getByRole('combobox', { name: 'Keyboard layout' }).fill('swiss')
    await page.getByRole('option', { name: 'Swiss German' }).click()
    await card.getByRole('button', { name: 'Save' }).click()
    await page.getByText('Keyboard layout saved').waitFor()
    const { config } = await at.api.get<HostKeyboard>(`/api/v1/hosts/${id}/keyboard`)
    expect(config.layout).toBe('ch')
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await card.scrollIntoViewIfNeeded()
    await at.visitor.screenshot('keyboard')
  })

  it('frees a host for maintenance, and starts its VMs again afterwards', async () => {
    const { page } = at.visitor
    const { id, state } = await at.hostNamed('charlie')
    await page.goto(`/hosts/${id}`)
    await page.getByRole('button', { name: 'Maintenance' }).click()
    await page.getByRole('button', { name: 'Enter maintenance mode' }).click()
    await page.getByRole('button', { name: 'Done', exact: true }).click()
    await page.getByText('This host is in maintenance mode').waitFor()
    expect((await at.hostNamed('charlie')).state).toMatchObject({ maintenance: 'on', vms: { running: 0 } })
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('a host in maintenance')
    await page.getByRole('button', { name: 'Exit maintenance mode' }).click()
    const isAsBefore = async () => (await at.hostNamed('charlie')).state.vms.running === state.vms.running
    await until('its VMs run again', isAsBefore)
  })

  it('forwards the journal to a server, and reports problems and progress', async () => {
    const { page } = at.visitor
    await page.goto(`/hosts/${(await at.hostNamed('bravo')).id}?tab=logs`)
    await page.getByRole('button', { name: 'Forward logs' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByRole('switch', { name: 'Forward the logs of this host' }).check()
    await dialog.getByRole('button', { name: 'Save' }).click()
    await dialog.getByText('enter the syslog server').waitFor()
    await dialog.getByLabel('Server').fill('error.example.org')
    await dialog.getByRole('button', { name: 'Save' }).click()
    await dialog.getByText('No service is listening on error.example.org.', { exact: false }).waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await dialog.getByLabel('Server').fill('logs.example.org')
    await dialog.getByRole('button', { name: 'Save' }).click()
    await dialog.getByText('Connected', { exact: true }).waitFor()
    await at.visitor.screenshot('forward')
    await dialog.getByRole('button', { name: 'Close' }).last().click()
  })

  it('creates a support bundle, which can be downloaded once', async () => {
    const { page } = at.visitor
    await page.getByRole('button', { name: 'Support bundle' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByText('No support bundles.').waitFor()
    await dialog.getByRole('button', { name: 'Create support bundle' }).click()
    const link = dialog.getByRole('link', { name: 'Download' })
    await link.waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('support')
    const [download] = await Promise.all([page.waitForEvent('download'), link.click()])
    expect(download.suggestedFilename()).toMatch(/^limiquantix-support-bravo-\d{12}\.tar\.gz$/)
    await download.path()
    await dialog.getByText('No support bundles.').waitFor()
  })
})
