import { describe, expect, it } from 'vitest'
import { fixture } from './fixture.ts'

describe('hardware workarounds', () => {
  const at = fixture({ setUp: true })

  it('takes a line of modprobe.d and a kernel argument for the next boot, and discards them', async () => {
    const { page } = at.visitor
    await page.goto(`/hosts/${(await at.hostNamed('bravo')).id}?tab=hardware`)
    await page.getByRole('row', { name: /PS1 Status.*Normal/ }).waitFor()
    await at.visitor.screenshot('bmc-sensors')
    await page.getByRole('region', { name: 'Kernel settings' }).getByRole('button', { name: 'Edit' }).click()
    await page.getByLabel('Module options').fill('options kvm ignore_msrs=1')
    await page.getByLabel('pcie_aspm=off').check()
    await at.visitor.screenshot('kernel-settings')
    await page.getByRole('button', { name: 'Try at next boot' }).click()
    const option = page.getByRole('row', { name: 'Module options None kvm.ignore_msrs=1' })
    await option.waitFor()
    await page.getByRole('row', { name: 'Kernel arguments None pcie_aspm=off' }).waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('workarounds')
    await page.getByRole('button', { name: 'Discard' }).click()
    await option.waitFor({ state: 'detached' })
  })

  it('disables an offload until the change is reverted', async () => {
    const { page } = at.visitor
    await page.getByRole('button', { name: 'Edit enp65s0f0' }).click()
    await page.getByLabel('TSO').selectOption('Off')
    await at.visitor.screenshot('interface-tuning')
    await page.getByRole('button', { name: 'Apply' }).click()
    await page.getByRole('row', { name: /^enp65s0f0 off on/ }).waitFor()
    await page.getByRole('button', { name: 'Revert now' }).click()
    await page.getByRole('row', { name: /^enp65s0f0 on on/ }).waitFor()
  })
})
