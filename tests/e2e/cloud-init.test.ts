import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { sshKeyOf } from '../../mgmt/src/testing/ssh-keys.ts'
import { nameInWizard } from '../lib/flows.ts'
import { GUESTS } from '../lib/paths.ts'
import { uploadImage } from '../lib/upload.ts'
import { fixture } from './fixture.ts'

const KEY = sshKeyOf('ada')

describe('Linux from a cloud image', () => {
  const at = fixture({ setUp: true, seed: 0 })
  const vm = async (name: string) => {
    const { items } = await at.api.get<{ items: Vm[] }>(`/api/v1/vms?name=${name}`)
    return items[0]
  }
  const choose = async (name: string, image: string) => {
    const { page } = at.visitor
    await nameInWizard(page, name)
    await page.getByRole('radio', { name: /^Disk image/ }).check()
    await page.getByRole('combobox', { name: 'Disk image' }).fill(image)
    await page.getByRole('option', { name: new RegExp(`^${image}`) }).click()
  }

  it('asks who may log in, and warns when no user could', async () => {
    const { page } = at.visitor
    await uploadImage(at.api, { name: 'debian-13-generic', kind: 'disk', path: GUESTS.disk })
    await choose('web_1', 'debian-13-generic')
    await page.getByRole('switch', { name: /^Set up with cloud-init/ }).waitFor()
    await page.getByRole('button', { name: 'Create only' }).click()
    await page.getByText(/otherwise no user can log in/).waitFor()
    await page.getByText(/^Host name, network/).click()
    const yaml = page.getByRole('textbox', { name: 'Custom cloud-config' })
    const warning = page.getByText(/you will not be able to log in/)
    await yaml.fill('timezone: UTC')
    await warning.waitFor()
    await at.visitor.screenshot('user data without a login')
    await yaml.fill('password: open-sesame-7')
    await warning.waitFor({ state: 'hidden' })
  })

  it('accepts keys, remembers them for the account, and names the line of a mistake in custom YAML', async () => {
    const { page } = at.visitor
    const keys = page.getByRole('textbox', { name: 'SSH keys' })
    await keys.fill(KEY.slice(0, 68))
    await page
      .getByText(/^This key is incomplete or damaged/)
      .first()
      .waitFor()
    await keys.fill('')
    const putty = `---- BEGIN SSH2 PUBLIC KEY ----\r\nComment: "ada@example.org"\r\n${KEY.split(' ')[1]}\r\n---- END SSH2 PUBLIC KEY ----`
    const file = { name: 'putty.pub', mimeType: 'text/plain', buffer: Buffer.from(`\ufeff${putty}`, 'utf16le') }
    await page.getByLabel('SSH key files').setInputFiles(file)
    await expect.poll(() => keys.inputValue()).toBe(KEY)
    await page.getByRole('button', { name: 'Remember for next time' }).click()
    await page.getByText(/remembered for your next VMs/).waitFor()
    const yaml = page.getByRole('textbox', { name: 'Custom cloud-config' })
    await yaml.fill('packages: nginx')
    await page.getByText(/^Line 1: "packages" has to be a list/).waitFor()
    await yaml.fill('packages: [nginx]')
    await page.getByRole('switch', { name: /^Static IP address/ }).check()
    await page.getByRole('textbox', { name: 'IP address' }).fill('192.0.2.10/24')
    await page.getByRole('button', { name: 'Add adapter' }).click()
    await page.getByRole('switch', { name: 'Static IP address of adapter 2' }).check()
    await page.getByRole('textbox', { name: 'IP address' }).last().fill('10.77.0.2/24')
    await at.visitor.screenshot('cloud-init in the wizard')
    await page.getByRole('button', { name: 'Create and start' }).click()
    await page.getByRole('heading', { level: 1, name: 'web_1', exact: true }).waitFor()
    expect((await vm('web_1'))?.config.cloudInit).toMatchObject({
      user: 'admin',
      sshKeys: [KEY],
      hostName: 'web-1',
      hasPassword: false,
      hasUserData: true,
      network: { addresses: ['192.0.2.10/24'] },
      otherNetworks: [{ addresses: ['10.77.0.2/24'] }],
    })
  })

  it('needs no typing the next time', async () => {
    const { page } = at.visitor
    await choose('web_2', 'debian-13-generic')
    await page.getByText('ssh-ed25519').waitFor()
    await page.getByRole('button', { name: 'Create only' }).click()
    await page.getByRole('heading', { level: 1, name: 'web_2', exact: true }).waitFor()
    expect((await vm('web_2'))?.config.cloudInit?.sshKeys).toEqual([KEY])
  })

  it('shows the system inside, and runs a command there', async () => {
    const { page } = at.visitor
    await page.goto(`/vms/${(await vm('web_1'))?.id}?tab=guest`)
    await page.getByText(/^Debian GNU/).waitFor()
    await page.getByRole('button', { name: 'In the guest' }).click()
    await page.getByRole('menuitem', { name: 'Run a command…' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByRole('textbox', { name: 'Command' }).fill('echo hello')
    await dialog.getByRole('button', { name: 'Run', exact: true }).click()
    await dialog.getByText('Exit code 0').waitFor()
    await at.visitor.screenshot('a command in a guest')
    await dialog.getByRole('button', { name: 'Close' }).last().click()
  })

  it('uploads and downloads a file', async () => {
    const { page } = at.visitor
    await page.getByRole('button', { name: 'In the guest' }).click()
    await page.getByRole('menuitem', { name: 'Upload a file…' }).click()
    const upload = page.getByRole('dialog')
    await upload.getByLabel('File').setInputFiles({ name: 'note', mimeType: 'text/plain', buffer: Buffer.from('kept') })
    await upload.getByRole('button', { name: 'Upload' }).click()
    await page.getByText('Saved as /root/note in web_1').waitFor()
    await page.getByRole('button', { name: 'In the guest' }).click()
    await page.getByRole('menuitem', { name: 'Download a file…' }).click()
    await page.getByRole('textbox', { name: 'Path in the guest' }).fill('/root/note')
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('dialog').getByRole('button', { name: 'Download' }).click(),
    ])
    expect(download.suggestedFilename()).toBe('note')
    expect(readFileSync(await download.path(), 'utf8')).toBe('kept')
  })

  it('is changed later, and says when that takes effect', async () => {
    const { page } = at.visitor
    await page.goto(`/vms/${(await vm('web_1'))?.id}?tab=guest`)
    await page.getByRole('button', { name: 'Change', exact: true }).click()
    const panel = page.getByRole('dialog')
    await panel.getByRole('textbox', { name: 'Password' }).fill('correct horse')
    await panel.getByRole('button', { name: 'Save' }).click()
    await page.getByText('Changed since the VM started').waitFor()
    await at.visitor.screenshot('cloud-init of a VM')
    expect((await vm('web_1'))?.config.cloudInit).toMatchObject({ hasPassword: true, hasUserData: true })
  })

  it('takes an Ignition config, and leaves out the remembered key that its guest would not get', async () => {
    const { page } = at.visitor
    await uploadImage(at.api, { name: 'flatcar', kind: 'disk', path: GUESTS.disk })
    await choose('node', 'flatcar')
    await page.getByText(/^Host name, network/).click()
    await page.getByRole('textbox', { name: 'Custom cloud-config' }).fill('{"ignition": {"version": "3.4.0"}}')
    await page.getByText(/^An Ignition config reaches the guest unchanged/).waitFor()
    await at.visitor.screenshot('an Ignition config in the wizard')
    await page.getByRole('button', { name: 'Create only' }).click()
    await expect
      .poll(async () => (await vm('node'))?.config.cloudInit)
      .toMatchObject({ userDataFormat: 'ignition', sshKeys: [] })
  })
})
