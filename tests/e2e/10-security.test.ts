import { describe, expect, it } from 'vitest'
import { SIM_SECRET } from '../../mgmt/src/host/security/security.driver.sim.ts'
import type { HostSecurity } from '../../mgmt/src/host/security/security.schema.ts'
import { fixture } from './fixture.ts'

describe('the security of a host', () => {
  const at = fixture({ setUp: true })
  const securityOf = (id: string) => at.api.get<HostSecurity>(`/api/v1/hosts/${id}/security`)

  it('reports that a TPM was replaced, and enrols the new one with another key', async () => {
    const { page } = at.visitor
    const { id } = await at.hostNamed('bravo')
    await page.goto(`/hosts/${id}`)
    await page.getByRole('tab', { name: 'Security' }).click()
    await page.getByText('The TPM did not unlock the volumes at boot').waitFor()
    await page.getByRole('button', { name: 'Re-enroll TPM' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel('Passphrase or recovery key').fill('not the key')
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await dialog.getByRole('button', { name: 'Enroll', exact: true }).click()
    await dialog.getByText('passphrase or recovery key is wrong', { exact: false }).waitFor()
    expect((await securityOf(id)).tpmBinding).toBe('broken')
    await dialog.getByLabel('Passphrase or recovery key').fill(SIM_SECRET)
    await dialog.getByRole('button', { name: 'Enroll', exact: true }).click()
    await page.getByText('Bound', { exact: true }).waitFor()
    expect((await securityOf(id)).tpmBinding).toBe('working')
  })

  it('creates a new recovery key, shows it once, and replaces the earlier one after it was written down', async () => {
    const { page } = at.visitor
    const { id } = await at.hostNamed('sim-host')
    const recoveryKeys = async () =>
      (await securityOf(id)).volumes.map(({ keys }) => keys.filter(kind => kind === 'recovery').length)
    const answer = Promise.withResolvers<void>()
    await page.route('**/actions/renew-recovery-key', async route => {
      await answer.promise
      await route.continue()
    })
    await page.goto(`/hosts/${id}?tab=security`)
    await page.getByRole('button', { name: 'New recovery key' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByText('Optional:', { exact: false }).waitFor()
    const staysOpen = async () => {
      await page.keyboard.press('Escape')
      await page.mouse.click(5, 5)
      expect(await dialog.getByRole('button', { name: 'Close' }).count()).toBe(0)
    }
    await dialog.getByRole('button', { name: 'Create new key' }).click()
    await dialog.getByRole('button', { name: 'Cancel', disabled: true }).waitFor()
    await staysOpen()
    answer.resolve()
    await dialog.getByText('This key is shown only once').waitFor()
    await staysOpen()
    const [key = ''] = /([a-z]{8}-){7}[a-z]{8}/.exec((await dialog.textContent()) ?? '') ?? []
    expect(key).not.toBe('')
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    const replace = dialog.getByRole('button', { name: 'Replace the previous key' })
    expect(await replace.getAttribute('aria-disabled')).toBe('true')
    expect(await recoveryKeys()).toEqual([2, 2])
    await dialog.getByLabel('Type the last block of the key').fill(key.slice(-8))
    await replace.click()
    await dialog.waitFor({ state: 'detached' })
    expect(await recoveryKeys()).toEqual([1, 1])
    expect(await page.content()).not.toContain(key)
  })

  it('explains why there is nothing to change where nothing is encrypted', async () => {
    const { page } = at.visitor
    await page.goto(`/hosts/${(await at.hostNamed('charlie')).id}?tab=security`)
    await page.getByText('Not encrypted').first().waitFor()
    const button = page.getByRole('button', { name: 'New recovery key' })
    expect(await button.getAttribute('aria-disabled')).toBe('true')
    expect(await at.visitor.accessibilityFindings()).toEqual([])
  })

  it('shows whether the running system is verified, and what the TPM measured', async () => {
    const { page } = at.visitor
    const { id } = await at.hostNamed('sim-host')
    const { system, tpm } = await securityOf(id)
    await page.goto(`/hosts/${id}?tab=security`)
    await page.getByText('Verified', { exact: true }).waitFor()
    await page.getByText(system.signedBy?.fingerprint256 ?? 'nobody').waitFor()
    await page.getByText(tpm?.registers.find(({ index }) => index === 11)?.sha256 ?? 'nothing').waitFor()
    const button = page.getByRole('button', { name: 'Enroll the keys of this system' })
    expect(await button.getAttribute('aria-disabled')).toBe('true')
    await at.visitor.screenshot('e2e security of a host')
  })

  it('enrols its keys in a firmware in setup mode, confirmed by the name of the host', async () => {
    const { page } = at.visitor
    const { id } = await at.hostNamed('charlie')
    await page.goto(`/hosts/${id}?tab=security`)
    await page.getByText('Off, ready for keys').waitFor()
    await page.getByRole('button', { name: 'Enroll the keys of this system' }).click()
    const dialog = page.getByRole('alertdialog')
    expect(await dialog.getByRole('button', { name: 'Enroll' }).getAttribute('aria-disabled')).toBe('true')
    await dialog.getByRole('textbox').fill('charlie')
    await dialog.getByRole('button', { name: 'Enroll' }).click()
    await page.getByText('Restart the host to enable Secure Boot').waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    expect((await securityOf(id)).system).toMatchObject({ enrolled: true, state: 'unchecked' })
  })
})
