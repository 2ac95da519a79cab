import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { localCatalog } from '../../lib/automation/local-catalog.ts'
import { totpCode } from '../../lib/identity/chroot.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import type { Workstation } from '../../lib/workstation.ts'
import { administratorAt } from '../../system/administrator.ts'
import { PASSWORD, type StageContext } from '../../system/context.ts'

/** `user` has installed lqx, and is logged in. */
export function rareCommands(context: StageContext, user: Workstation): void {
  it('has the host download an image of the catalog', async () => {
    await context.api.change('PATCH', '/api/v1/images/debian-13', { name: 'uploaded' })
    await using catalog = await localCatalog(context.api, readFileSync(GUESTS.disk), '10.0.2.2')
    await user.run('lqx vm create first --image debian-13 --disk 20G --no-login')
    expect(catalog.downloads()).toBe(1)
    expect(await context.virsh('domblkinfo first vda')).toContain(`${20 * 2 ** 30}`)
    await user.run('lqx image download debian-13 -o fetched; qemu-img compare fetched debian-13.qcow2')
  })

  it('runs a command that was copied from a form', async () => {
    await uploadImage(context.api, { name: 'installer', kind: 'iso', path: GUESTS.iso })
    await using visitor = await administratorAt(context.machine.url)
    const { page } = visitor
    await page.goto('/vms/new')
    await expect.poll(() => page.getByLabel('Name').inputValue()).not.toBe('')
    await page.getByRole('combobox', { name: 'ISO' }).click()
    await page.getByRole('option').first().click()
    await page.getByLabel('Name').fill('copied')
    await page.getByRole('button', { name: 'Copy as' }).click()
    await page.getByRole('tab', { name: 'lqx' }).click()
    const command = await page.getByRole('tabpanel', { name: 'lqx' }).locator('code').textContent()
    expect(await context.virsh('list --all --name')).not.toContain('copied')
    await user.run(command ?? '')
    expect(await context.virsh('list --all --name')).toContain('copied')
  })

  it('logs in with a second factor', async () => {
    const actions = '/api/v1/account/two-factor/actions'
    const { secret } = await context.api.post<{ secret: string }>(`${actions}/begin-totp`, { password: PASSWORD })
    await context.api.post(`${actions}/add-totp`, { code: await totpCode(secret) })
    const login = `lqx login ${context.api.url} --user admin --fingerprint ${context.machine.fingerprint}`
    await user.run('lqx logout')
    expect((await user.attempt(`echo '${PASSWORD}' | ${login}`)).stderr).toContain('second line')
    await user.run(`echo "$INPUT" | ${login}`, { INPUT: `${PASSWORD}\n${await totpCode(secret, 1)}` })
    expect(await user.run('lqx vm list')).toContain('first')
  })
}
