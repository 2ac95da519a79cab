import { createHash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { levelStore, NO_RECORD } from '../../mgmt/src/cluster/level/level.store.ts'
import { FLOOR_LEVEL, SUPPORTED_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import { openSqliteStore } from '../../mgmt/src/core/store/sqlite.ts'
import { encodeExtensionHead } from '../../mgmt/src/host/extensions/extension-file.schema.ts'
import { KEYS, testBundle } from '../../mgmt/src/testing/update-bundle.ts'
import type { HostUpdate } from '../../mgmt/src/updates/host/update.schema.ts'
import { fixture } from './fixture.ts'

const AVAILABLE = `Feature level ${SUPPORTED_LEVEL} is available`

/** As after an update from the previous release. */
async function asUpdated(stateDir: string): Promise<void> {
  const store = openSqliteStore(join(stateDir, 'state.db'))
  await levelStore(store).put({ ...NO_RECORD, level: FLOOR_LEVEL })
  await store.close()
}

describe('updating a host', () => {
  const at = fixture({ setUp: true, updateKey: KEYS.publicKey, prepare: asUpdated })
  const bravo = () => at.hostNamed('bravo')
  const send = async (name: string, bytes: Buffer) => {
    const file = join(at.service.stateDir, name)
    writeFileSync(file, bytes)
    await at.visitor.page.getByLabel('Update file').setInputFiles(file)
  }

  const install = () => at.visitor.page.getByRole('button', { name: 'Install', exact: true })
  const restart = async () => {
    const { page } = at.visitor
    // It may still be restarting.
    await page.getByText('Online', { exact: true }).waitFor()
    await page.getByRole('button', { name: 'Restart now' }).click()
    const dialog = page.getByRole('alertdialog')
    await dialog.getByRole('textbox').fill('bravo')
    await dialog.getByRole('button', { name: 'Restart' }).click()
  }

  it('raises the feature level on confirmation, and then refuses a version below it', async () => {
    const { page } = at.visitor
    await page.goto('/cluster')
    await page.getByText(AVAILABLE).waitFor()
    await at.visitor.screenshot('feature level in the cluster')
    await page.goto(`/hosts/${(await bravo()).id}`)
    await page.getByRole('tab', { name: 'Updates' }).click()
    await page.getByText(AVAILABLE).waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('feature level of a host')
    await page.getByRole('button', { name: 'Confirm update' }).click()
    await page.getByRole('alertdialog').getByRole('button', { name: 'Confirm update' }).click()
    await page.getByText(AVAILABLE).waitFor({ state: 'detached' })
    await send('level-1.lqxupdate', testBundle('0.0.8', { level: 1 }))
    await page.getByText('Version 0.0.8 supports only feature level 1').first().waitFor()
    expect(await install().getAttribute('aria-disabled')).toBe('true')
    await at.visitor.screenshot('update below the feature level')
    await page.getByRole('button', { name: 'Discard' }).click()
    await page.getByRole('button', { name: 'Choose a file' }).waitFor()
  })

  it('shows a single version', async () => {
    const { page } = at.visitor
    await page.goto(`/hosts/${(await bravo()).id}`)
    await page.getByRole('tab', { name: 'Updates' }).click()
    await page.getByRole('region', { name: 'Versions' }).getByText('Empty').waitFor()
    const back = page.getByRole('button', { name: 'Roll back' })
    expect(await back.getAttribute('aria-disabled')).toBe('true')
    expect(await at.visitor.accessibilityFindings()).toEqual([])
  })

  it('has the Ceph programs, which can be replaced', async () => {
    const { page } = at.visitor
    const ceph = page.getByRole('region', { name: 'Ceph extension' })
    await ceph.getByText('Not in use').waitFor()
    const file = join(at.service.stateDir, 'ceph.lqxextension')
    writeFileSync(file, 'no programs'.repeat(1000))
    await ceph.getByLabel('Extension file').setInputFiles(file)
    await ceph.getByText('This file is not a LimiQuantix system extension', { exact: false }).waitFor()
    const programs = Buffer.alloc(100_000, 'programs')
    const sha256 = createHash('sha256').update(programs).digest('hex')
    const head = { name: 'ceph' as const, version: '9.0.0', bytes: programs.length, sha256 }
    writeFileSync(file, Buffer.concat([encodeExtensionHead(head, KEYS.privateKey), programs]))
    await ceph.getByLabel('Extension file').setInputFiles(file)
    await page.getByText('Extension uploaded and verified').waitFor()
    at.visitor.problems.splice(0)
  })

  it('refuses a file that is not an update, and says what to choose', async () => {
    await send('holiday.lqxupdate', Buffer.from('a picture of the sea'.repeat(100)))
    const alert = at.visitor.page.getByRole('alert')
    await alert.getByText('This file is not an update', { exact: false }).waitFor()
    at.visitor.problems.splice(0)
  })

  it('accepts an older version only after confirmation', async () => {
    const { page } = at.visitor
    await send('old.lqxupdate', testBundle('0.0.9'))
    await install().waitFor()
    expect(await install().getAttribute('aria-disabled')).toBe('true')
    await page.getByLabel(/even though it is older/).check()
    expect(await install().getAttribute('aria-disabled')).not.toBe('true')
    await page.getByRole('button', { name: 'Discard' }).click()
    await page.getByRole('button', { name: 'Choose a file' }).waitFor()
  })

  it('installs a new version while everything runs, and offers the restart', async () => {
    const { page } = at.visitor
    await send('new.lqxupdate', testBundle('9.0.0'))
    await page.getByText('Verified', { exact: true }).waitFor()
    await at.visitor.screenshot('update staged')
    await at.service.holding('update', async () => {
      await install().click()
      await page.getByRole('progressbar', { name: 'Installing the update' }).waitFor()
    })
    await page.getByText('Version 9.0.0 takes effect at the next restart').waitFor()
    await page.getByRole('region', { name: 'Versions' }).getByText('Boot attempts left').waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('update installed')
  })

  it('restarts into it', async () => {
    const { page } = at.visitor
    const host = await bravo()
    await restart()
    await page.getByText(/Updated from .* to 9\.0\.0/).waitFor()
    const update = await at.api.get<HostUpdate>(`/api/v1/hosts/${host.id}/update`)
    expect(update).toMatchObject({ running: '9.0.0', last: { outcome: 'succeeded', requestor: 'admin' } })
    await at.visitor.screenshot('updated')
  })

  it('installs no other while a version is unconfirmed, and says why', async () => {
    const { page } = at.visitor
    await send('bad.lqxupdate', testBundle('9.1.0.error'))
    await install().click()
    await page.getByText('Version 9.1.0.error takes effect at the next restart').waitFor()
    await restart()
    await page.getByText('Version 9.1.0.error is waiting for its health check').waitFor()
    await send('repaired.lqxupdate', testBundle('9.2.0'))
    await install().hover()
    await page.getByText('Wait until the running version is healthy', { exact: false }).last().waitFor()
    expect(await install().getAttribute('aria-disabled')).toBe('true')
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('update on trial')
  })

  it('shows on the dashboard that a version was rolled back, and why on the page of the host', async () => {
    const { page } = at.visitor
    await page.getByText('Online', { exact: true }).waitFor()
    await at.api.post(`/api/v1/hosts/${(await bravo()).id}/actions/reboot`, { confirmName: 'bravo' })
    await page.goto('/')
    const alert = page
      .getByRole('region', { name: 'Alerts' })
      .getByRole('link', { name: 'bravo was rolled back to version 9.0.0' })
    await alert.waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('update given up dashboard')
    await alert.click()
    await page.getByText('The host was rolled back to 9.0.0').waitFor()
    await page.getByText('Version 9.1.0.error did not become healthy', { exact: false }).waitFor()
  })
})
