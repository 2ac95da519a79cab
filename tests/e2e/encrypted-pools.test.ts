import { describe, expect, it } from 'vitest'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { actOnRow, confirmInBrowser } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

const FIRST = 'open sesame at night'
const SECOND = 'close sesame at dawn'

describe('encrypted pools', () => {
  const at = fixture({ setUp: true, seed: 0 })
  const row = (name: string) => at.visitor.page.getByRole('row', { name })
  const button = (name: string) => at.visitor.page.getByRole('button', { name, exact: true })
  const dialog = () => at.visitor.page.getByRole('dialog')
  const submit = async (name: string) => await dialog().getByRole('button', { name, exact: true }).click()
  const pool = async (name: string) =>
    (await at.api.get<{ items: Pool[] }>('/api/v1/pools')).items.find(each => each.name === name)
  const idle = async (name: string) => {
    await dialog().waitFor({ state: 'detached' })
    await until('the task has ended', async () => (await pool(name))?.state.taskId === null)
  }
  /** The simulator locks its disks when its service ends, as a reboot does. */
  const reboot = async () => {
    await at.visitor.page.goto('about:blank')
    await at.service.restart()
    await at.visitor.page.goto('/pools')
  }

  it('are created with a passphrase that is typed twice', async () => {
    await at.visitor.page.goto('/pools')
    await button('Create pool').click()
    await dialog()
      .getByRole('radio', { name: /LVM-thin/ })
      .check()
    await dialog().getByRole('checkbox', { name: /DATA1/ }).check()
    await dialog()
      .getByRole('checkbox', { name: /^Encrypt/ })
      .check()
    await dialog()
      .getByLabel(/^Passphrase/)
      .fill(FIRST)
    await dialog().getByLabel('Repeat the passphrase').fill(SECOND)
    await dialog().getByLabel('Name').fill('vault')
    expect(await dialog().getByRole('checkbox', { name: 'Unlock automatically' }).isChecked()).toBe(true)
    await submit('Create pool')
    await dialog().getByText('The passphrases do not match.').waitFor()
    await at.visitor.screenshot('e2e create an encrypted pool')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await dialog().getByLabel('Repeat the passphrase').fill(FIRST)
    await submit('Create pool')
    await row('vault').getByText('Online').waitFor()
    await row('vault').getByTitle('Encrypted').waitFor()
  })

  it('mark their volumes, and ask before one leaves', async () => {
    const volume = { name: 'secret', sizeBytes: 2 ** 30, poolId: (await pool('vault'))?.id }
    await taskDone(at.api, await at.api.post('/api/v1/volumes', volume))
    await at.visitor.page.goto('/volumes')
    await row('secret').getByTitle('Encrypted').waitFor()
    for (const [name, action] of Object.entries({ 'Move to another pool…': 'Move', 'Clone…': 'Clone' })) {
      await actOnRow(at.visitor.page, 'secret', name)
      await dialog()
        .getByLabel('Pool')
        .selectOption((await pool('local'))?.id ?? '')
      await submit(action)
      await at.visitor.page.getByText('Data is stored without encryption').waitFor()
      await at.visitor.screenshot('e2e leave an encrypted pool')
      await confirmInBrowser(at.visitor.page, 'Cancel')
      await submit('Cancel')
    }
  })

  it('are unlocked automatically, and get another disk and another passphrase', async () => {
    await reboot()
    await row('vault').getByText('Online').waitFor()
    await actOnRow(at.visitor.page, 'vault', 'Add disks…')
    await dialog().getByRole('checkbox', { name: /DATA2/ }).check()
    await dialog()
      .getByLabel(/^Passphrase/)
      .fill(FIRST)
    await submit('Add')
    await idle('vault')
    await actOnRow(at.visitor.page, 'vault', 'Encryption…')
    await dialog().getByLabel('Current passphrase').fill(FIRST)
    await dialog().getByLabel('New passphrase').fill(SECOND)
    await dialog().getByLabel('Repeat the passphrase').fill(SECOND)
    await at.visitor.screenshot('e2e change a passphrase')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await submit('Change')
    await idle('vault')
  })

  it('are locked after a reboot without that, until their passphrase is entered', async () => {
    await actOnRow(at.visitor.page, 'vault', 'Encryption…')
    await dialog()
      .getByRole('radio', { name: /Stop unlocking automatically/ })
      .check()
    await dialog().getByLabel('Current passphrase').fill(SECOND)
    await submit('Change')
    await idle('vault')
    await reboot()
    await row('vault').getByText('Locked').waitFor()
    await at.visitor.screenshot('e2e a locked pool')
    await button('Unlock').click()
    await dialog()
      .getByLabel(/^Passphrase/)
      .fill(FIRST)
    await submit('Unlock')
    await dialog().getByText('Incorrect passphrase.').waitFor()
    await dialog()
      .getByLabel(/^Passphrase/)
      .fill(SECOND)
    await submit('Unlock')
    await row('vault').getByText('Online').waitFor()
  })

  it('are offered again by a host that has forgotten them', async () => {
    await reboot()
    await taskDone(at.api, await at.api.change('DELETE', `/api/v1/pools/${(await pool('vault'))?.id}?forget=true`))
    await button('Create pool').click()
    await dialog()
      .getByRole('radio', { name: /LVM-thin/ })
      .check()
    await dialog()
      .getByRole('radio', { name: /Existing, encrypted/ })
      .check()
    await dialog()
      .getByRole('radio', { name: /sdc.*sdd/ })
      .check()
    await dialog()
      .getByLabel(/^Passphrase/)
      .fill(SECOND)
    await dialog().getByLabel('Name').fill('again')
    await at.visitor.screenshot('e2e use an encrypted pool again')
    await submit('Create pool')
    await row('again').getByText('Online').waitFor()
  })
})
