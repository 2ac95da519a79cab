import { describe, expect, it } from 'vitest'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { Installation, InstallationPlan } from '../../mgmt/src/host/installation/installation.schema.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

const PASSWORD = 'for the installed host only'

describe('installing from the pages of a live system', () => {
  const at = fixture({ setUp: true, live: true, seed: 0 })
  const state = () => at.api.get<Installation>('/api/v1/installation')
  const next = (name = 'Next') => at.visitor.page.getByRole('button', { name, exact: true }).click()
  const findings = () => at.visitor.findingsInBothThemes()
  /** Continues to the plan for a disk; every step keeps its defaults, except for the changes by `fill`. */
  const toPlan = async (disk: string, fill: (step: string) => Promise<void> = async () => {}) => {
    const { page } = at.visitor
    await page.goto('/install')
    // A failed attempt is reported first.
    const again = page.getByRole('button', { name: 'Start over' })
    await page.getByRole('radio', { name: disk }).or(again).waitFor()
    if (await again.isVisible()) await again.click()
    await page.getByRole('radio', { name: disk }).check()
    await fill('Disk')
    await next()
    for (const step of ['Encryption', 'Network and name', 'Administrator']) {
      await page.getByRole('heading', { level: 2, name: step }).waitFor()
      await fill(step)
      expect(await findings()).toEqual([])
      await next(step === 'Administrator' ? 'Show the plan' : 'Next')
    }
    await page.getByRole('heading', { level: 2, name: 'Plan' }).waitFor()
  }
  const bytesAreCounted = async () => {
    const bar = at.visitor.page.getByRole('progressbar', { name: 'Installation' })
    await expect.poll(async () => Number(await bar.getAttribute('aria-valuenow'))).toBeGreaterThan(0)
  }
  const confirmed = async (disk: string) => {
    await at.visitor.page.getByRole('button', { name: 'Install…' }).click()
    const dialog = at.visitor.page.getByRole('alertdialog')
    expect(await dialog.getByRole('button', { name: 'Install' }).getAttribute('aria-disabled')).toBe('true')
    await dialog.getByRole('textbox').fill(disk)
    await dialog.getByRole('button', { name: 'Install' }).click()
  }

  it('is offered on every page, and shows the content of each disk and why some cannot be used', async () => {
    const { page } = at.visitor
    await page.goto('/')
    await page.getByRole('link', { name: 'Install to disk…' }).click()
    await page.getByRole('heading', { level: 1, name: 'Install to disk' }).waitFor()
    await page.getByText('Holds data: sdb1 "photos" (xfs)').waitFor()
    expect(await page.getByRole('radio', { name: '/dev/sdc' }).isDisabled()).toBe(true)
    await page.getByText('This system was booted from it.').waitFor()
    const button = page.getByRole('button', { name: 'Next' })
    expect(await button.getAttribute('aria-disabled')).toBe('true')
    await page.getByRole('radio', { name: '/dev/sdb' }).check()
    expect(await button.getAttribute('aria-disabled')).toBe('true')
    expect(await findings()).toEqual([])
  })

  it("shows the host's errors next to the step that they concern, and writes nothing", async () => {
    const { page } = at.visitor
    await toPlan('/dev/sda', async step => {
      if (step !== 'Network and name') return
      await page.getByRole('radio', { name: 'Static' }).check()
      await page.getByRole('textbox', { name: 'Addresses' }).fill('192.0.2.10/24')
      await page.getByLabel('Gateway', { exact: true }).fill('198.51.100.1')
    })
    await page.getByText('Check the gateway of the network', { exact: false }).first().waitFor()
    const install = page.getByRole('button', { name: 'Install…' })
    expect(await install.getAttribute('aria-disabled')).toBe('true')
    await page.getByRole('button', { name: 'Change settings' }).click()
    await page.getByText('is outside the subnets of all addresses').waitFor()
    await page.getByLabel('Gateway', { exact: true }).fill('192.0.2.1')
    await next()
    await next('Show the plan')
    await page.getByText('gateway 192.0.2.1', { exact: false }).waitFor()
    expect((await state()).status).toEqual({ phase: 'idle' })
  })

  it('plans a mirror on a second disk, and says which data is lost on it', async () => {
    const { page } = at.visitor
    await page.goto('/install')
    await page.getByRole('radio', { name: '/dev/sda' }).check()
    const second = page.getByRole('group', { name: 'Second disk' })
    expect(await second.getByRole('radio', { name: 'None' }).isChecked()).toBe(true)
    expect(await second.getByRole('radio', { name: '/dev/sda' }).count()).toBe(0)
    await second.getByRole('radio', { name: '/dev/sdb' }).check()
    await page.getByText('Everything on /dev/sdb will be lost').waitFor()
    expect(await findings()).toEqual([])
    await at.visitor.screenshot('e2e second disk')
    for (const step of ['Encryption', 'Network and name', 'Administrator']) {
      await next()
      await page.getByRole('heading', { level: 2, name: step }).waitFor()
    }
    await next('Show the plan')
    const plan = page.getByRole('region', { name: 'Full plan' })
    await plan.getByText('ERASE /dev/sdb', { exact: false }).waitFor()
    await page.getByRole('button', { name: 'Install…' }).click()
    const dialog = page.getByRole('alertdialog')
    await dialog.getByText('Install on /dev/sda and /dev/sdb?').waitFor()
    await dialog.getByText('EVERYTHING on /dev/sdb will be lost: sdb1 "photos" (xfs).').waitFor()
    await dialog.getByRole('button', { name: 'Cancel' }).click()
    expect((await state()).status).toEqual({ phase: 'idle' })
  })

  it('is cancelled on request, reports the state of the disk, and keeps the other settings', async () => {
    const { page } = at.visitor
    await toPlan('/dev/sdb', async step => {
      if (step === 'Disk') await page.getByRole('radio', { name: 'Erase' }).check()
      if (step === 'Network and name') await page.getByLabel('Host name').fill('rack-6')
    })
    await at.service.holding('installation', async () => {
      await confirmed('/dev/sdb')
      await bytesAreCounted()
      await page.getByRole('button', { name: 'Cancel the installation' }).click()
      await page.getByRole('alertdialog').getByRole('button', { name: 'Cancel installation' }).click()
      await page.getByText('Installation failed').waitFor()
    })
    expect(await findings()).toEqual([])
    expect((await state()).status).toMatchObject({
      phase: 'failed',
      message: expect.stringContaining('is not bootable'),
    })
    await page.getByRole('button', { name: 'Start over' }).click()
    await page.getByRole('radio', { name: '/dev/sdb' }).waitFor()
    expect(await page.getByRole('radio', { name: '/dev/sdb' }).isChecked()).toBe(false)
    await page.getByRole('radio', { name: '/dev/sdb' }).check()
    // The disk contains no user data any more, so no decision about it is needed.
    await page.getByText('an incomplete installation').waitFor()
    expect(await page.getByRole('radio', { name: 'Erase' }).count()).toBe(0)
    await next()
    await next()
    expect(await page.getByLabel('Host name').inputValue()).toBe('rack-6')
  })

  it('installs after the name of the disk was typed, with progress, and shows the recovery key once', async () => {
    const { page } = at.visitor
    await toPlan('/dev/sda', async step => {
      if (step === 'Encryption') await page.getByRole('radio', { name: 'Unlocked by the TPM' }).check()
      if (step === 'Network and name') {
        await page.getByLabel('Host name').fill('rack-7')
        await page.getByRole('combobox', { name: 'Keyboard layout' }).fill('german')
        await page.getByRole('option', { name: 'German', exact: true }).click()
        await at.visitor.screenshot('install keyboard')
        await page.getByLabel('Time servers').fill('ntp.example.org')
      }
      if (step !== 'Administrator') return
      await page.getByLabel("Administrator's password").fill(PASSWORD)
      await page.getByLabel('Repeat the password').fill(PASSWORD)
    })
    const plan = page.getByRole('region', { name: 'Full plan' })
    await plan.getByText('ERASE /dev/sda', { exact: false }).waitFor()
    expect(await plan.textContent()).toContain('rack-7')
    expect(await plan.textContent()).toContain('German')
    expect(await plan.textContent()).toContain('UTC, ntp.example.org')
    expect(await page.content()).not.toContain(PASSWORD)
    expect(await findings()).toEqual([])
    await at.service.holding('installation', async () => {
      await confirmed('/dev/sda')
      await bytesAreCounted()
      expect(await findings()).toEqual([])
    })
    await page.getByRole('heading', { level: 2, name: /is installed on \/dev\/sda/ }).waitFor()
    const restart = page.getByRole('button', { name: 'Restart from the disk' })
    expect(await restart.getAttribute('aria-disabled')).toBe('true')
    await page.getByRole('button', { name: 'Show the recovery key' }).click()
    await page.getByText('This key is shown only once').waitFor()
    const [key = ''] = /([a-z]{8}-){7}[a-z]{8}/.exec((await page.getByRole('main').textContent()) ?? '') ?? []
    expect(key).not.toBe('')
    expect(await findings()).toEqual([])
    await page.getByLabel('Type the last block of the key').fill(key.slice(-8))
    expect(await restart.getAttribute('aria-disabled')).toBeNull()

    // The second channel: the service's response, and that the key is stored nowhere any more.
    const { disks, status } = await state()
    expect(status).toMatchObject({ phase: 'succeeded', disk: '/dev/sda', recoveryKey: false })
    expect(disks[0]).toMatchObject({ path: '/dev/sda', holds: 'installation' })
    const { items } = await at.api.get<{ items: Task[] }>('/api/v1/tasks?limit=20')
    expect(items.find(({ kind }) => kind === 'host.install')).toMatchObject({ status: 'succeeded' })
    expect(JSON.stringify(items)).not.toContain(key)
    await page.reload()
    await page.getByRole('button', { name: 'Restart from the disk' }).waitFor()
    expect(await page.content()).not.toContain(key)
  })

  it('works on a phone, and restarts the host', async () => {
    const phone = await at.open({ viewport: { width: 390, height: 844 }, touch: true })
    await phone.login('correct horse battery staple')
    await phone.page.goto('/install')
    const restart = phone.page.getByRole('button', { name: 'Restart from the disk' })
    await restart.waitFor()
    const wide = await phone.page.evaluate<number>('document.documentElement.scrollWidth - window.innerWidth')
    expect(wide).toBeLessThanOrEqual(0)
    await restart.tap()
    await phone.page.getByText('The machine is restarting.', { exact: false }).waitFor()
    const { items } = await at.api.get<{ items: Task[] }>('/api/v1/tasks?limit=20')
    expect(items[0]).toMatchObject({ kind: 'host.reboot', targets: [{ name: 'sim-host' }] })
    await phone.close()
  })
})

describe('a disk that contains an installation', () => {
  const at = fixture({ setUp: true, live: true, seed: 0 })

  /** Ends at the boot loader: by then the disk has the content of an installation. */
  async function installHalfway(): Promise<void> {
    const answers = { version: 1, disks: { system: { path: '/dev/sda' } }, hostName: 'late-error-1' }
    const { plan } = await at.api.post<InstallationPlan>('/api/v1/installation/plan', answers)
    if (plan === null) throw new Error('there is no plan')
    await at.api.post('/api/v1/installation', { answers, planId: plan.id, confirm: plan.disk })
    await until(
      'it has failed',
      async () => (await at.api.get<Installation>('/api/v1/installation')).status.phase === 'failed',
    )
  }

  it('is repaired: the only question is the disk, and nothing is erased', async () => {
    await installHalfway()
    const { page } = at.visitor
    await page.goto('/install')
    await page.getByRole('button', { name: 'Start over' }).click()
    await page.getByText('Holds a LimiQuantix installation').waitFor()
    await page.getByRole('radio', { name: '/dev/sda' }).check()
    await page.getByRole('radio', { name: 'Repair' }).check()
    await page.getByRole('button', { name: 'Show the plan' }).click()
    const plan = page.getByRole('region', { name: 'Full plan' })
    await plan.getByText('state and VM disks are kept, the system is replaced', { exact: false }).waitFor()
    expect(await plan.textContent()).not.toContain('ERASE')
    await page.getByRole('button', { name: 'Repair…' }).click()
    const dialog = page.getByRole('alertdialog')
    await dialog.getByText('Settings and virtual machines are kept.', { exact: false }).waitFor()
    await dialog.getByRole('textbox').fill('/dev/sda')
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await dialog.getByRole('button', { name: 'Repair' }).click()
    await page.getByRole('button', { name: 'Restart from the disk' }).waitFor()
    const { status } = await at.api.get<Installation>('/api/v1/installation')
    expect(status).toMatchObject({ phase: 'succeeded', disk: '/dev/sda', recoveryKey: false })
  })
})

describe('on a host that is installed', () => {
  const at = fixture({ setUp: true })

  it('there is nothing to install', async () => {
    const { page } = at.visitor
    await page.goto('/install')
    await page.getByText('This system is installed').waitFor()
    expect(await page.getByRole('link', { name: 'Install to disk…' }).count()).toBe(0)
    expect(await at.visitor.accessibilityFindings()).toEqual([])
  })
})
