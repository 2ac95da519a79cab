import { connect as http2 } from 'node:http2'
import { describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { stateInList } from '../../lib/flows.ts'
import { chooseDarkTheme, createViewerTokenInBrowser, revokeTokenInBrowser } from '../../lib/settings-flows.ts'
import { taskDone } from '../../lib/tasks.ts'
import { HOST_NAME, PASSWORD, type StageContext, TASK_MS } from '../context.ts'
import { withFrozen } from '../frozen.ts'

const PAGES = [
  ['/', 'Dashboard'],
  ['/vms', 'Virtual machines'],
  ['/images', 'Images'],
  ['/volumes', 'Volumes'],
  ['/networks', 'Networks'],
  ['/hosts', 'Hosts'],
  ['/tasks', 'Tasks'],
  ['/audit', 'Audit'],
  ['/settings?tab=certificate', 'Settings'],
] as const

/** The UI in the image, with real resources: two VMs, off, created by earlier stages. */
export function interfaceStage(context: StageContext): void {
  const rows = () => context.visitor.page.getByRole('table', { name: 'Virtual machines' }).getByRole('link')
  const listed = async () => (await rows().allTextContents()).filter(text => text === 'guest' || text === 'wired')
  const filter = () => context.visitor.page.getByRole('textbox', { name: 'Filter virtual machines' })

  describe('the UI', () => {
    it('is served over HTTP/2, and the session is a cookie that no script and no other site can read', async () => {
      const session = http2(context.machine.url, { ca: context.api.pinned.ca, checkServerIdentity: () => undefined })
      try {
        const status = await new Promise((resolve, reject) => {
          session.on('error', reject)
          session
            .request({ ':path': '/' })
            .on('response', headers => resolve(headers[':status']))
            .on('error', reject)
        })
        expect(status).toBe(200)
        expect(session.alpnProtocol).toBe('h2')
      } finally {
        session.destroy()
      }
      const cookies = await context.visitor.context.cookies()
      expect(cookies).toMatchObject([{ httpOnly: true, secure: true, sameSite: 'Strict', path: '/' }])
      expect(cookies[0]?.name).toMatch(/^__Host-/)
    })

    it('stores no password, only its argon2id hash', async () => {
      const files = '/var/lib/limiquantix'
      expect(await context.run(`grep -rlaE 'argon2id' ${files} | head -n 1`)).not.toBe('')
      const { code } = await context.machine.sh(`grep -rqaF '${PASSWORD}' ${files}`)
      expect(code).toBe(1)
    })

    it('filters the list while the user types and by power state, keeps both in the URL, and sorts the list', async () => {
      const { page } = context.visitor
      await page.goto('/vms')
      await rows().filter({ hasText: 'wired' }).waitFor()
      expect(await listed()).toEqual(['guest', 'wired'])
      await page.getByRole('button', { name: 'Name', exact: true }).click()
      await page.getByRole('columnheader', { name: 'Name' }).and(page.locator('[aria-sort=descending]')).waitFor()
      expect(await listed()).toEqual(['wired', 'guest'])
      await filter().fill('wir')
      await rows().filter({ hasText: 'guest' }).waitFor({ state: 'detached' })
      expect(await listed()).toEqual(['wired'])
      await filter().fill('')
      await page.getByLabel('Status', { exact: true }).selectOption('running')
      await page.getByText('No matching virtual machines').waitFor()
      expect(page.url()).toContain('power=running')
      await page.reload()
      await page.getByText('No matching virtual machines').waitFor()
      expect(await page.getByLabel('Status', { exact: true }).inputValue()).toBe('running')
    })

    it('starts several VMs at once, while the task drawer shows it', async () => {
      const { page } = context.visitor
      await page.goto('/vms')
      await page.getByRole('button', { name: /^Tasks/ }).click()
      const drawer = page.getByRole('region', { name: 'Tasks' })
      await drawer.getByRole('heading', { name: 'Recent tasks' }).waitFor()
      for (const name of ['guest', 'wired']) {
        await page.getByRole('checkbox', { name: `Select ${name}`, exact: true }).click()
      }
      await page.getByRole('region', { name: 'Selected rows' }).getByRole('button', { name: 'Start' }).click()
      await withFrozen(context, 'libvirtd', async () => {
        await page.getByRole('alertdialog').getByRole('button', { name: 'Start' }).click()
        await drawer
          .getByRole('progressbar', { name: /^Progress of .*(guest|wired)/ })
          .first()
          .waitFor()
      })
      await context.visitor.screenshot('system task drawer')
      for (const name of ['guest', 'wired']) await stateInList(page, name, 'Running', TASK_MS)
      for (const name of ['guest', 'wired']) await context.expectPower(await context.vm(name), 'running')
      await drawer.getByRole('progressbar').first().waitFor({ state: 'detached', timeout: TASK_MS })
      const { items } = await context.api.get<{ items: Task[] }>('/api/v1/tasks?limit=2')
      for (const task of items) {
        await taskDone(context.api, { taskId: task.id }, TASK_MS)
        await drawer.getByText(task.title, { exact: true }).first().waitFor()
      }
      await page.getByRole('button', { name: 'Close tasks' }).click()
      await drawer.waitFor({ state: 'detached' })
    }, 300_000)

    it('deletes the bridged VM, and stops the other, from the list', async () => {
      const { page } = context.visitor
      const wired = await context.vm('wired')
      for (const name of ['guest', 'wired']) {
        const vm = await context.vm(name)
        await context.act(vm.id, 'stop')
        await context.expectPower(vm, 'off')
      }
      await page.goto('/vms?power=off')
      await page.getByRole('checkbox', { name: 'Select wired', exact: true }).click()
      await page.getByRole('region', { name: 'Selected rows' }).getByRole('button', { name: 'Delete' }).click()
      const dialog = page.getByRole('alertdialog')
      const button = dialog.getByRole('button', { name: 'Delete' })
      await dialog.getByText('You can undo this').waitFor()
      await button.click()
      await rows().filter({ hasText: 'wired' }).waitFor({ state: 'detached', timeout: TASK_MS })
      await expect(context.virsh(`domstate ${wired.id}`)).rejects.toThrow()
      expect((await context.api.get<{ items: Vm[] }>('/api/v1/vms')).items.map(vm => vm.name)).toEqual(['guest'])
    }, 300_000)

    it('creates an API token that may only read, and revokes it', async () => {
      const { page } = context.visitor
      const secret = await createViewerTokenInBrowser(page, 'reader')
      const reader = context.api.as(secret)
      expect((await reader.call('GET', '/api/v1/vms')).status).toBe(200)
      const body = { name: 'no', sizeBytes: 1_048_576 }
      expect(await reader.call('POST', '/api/v1/volumes', { body })).toMatchObject({ status: 403 })
      await revokeTokenInBrowser(page, 'reader')
      expect((await reader.call('GET', '/api/v1/vms')).status).toBe(401)
      expect((await context.machine.sh(`grep -rqaF '${secret}' /var/lib/limiquantix`)).code).toBe(1)
      await page.goto('/audit')
      await page.getByRole('table').getByText('reader', { exact: false }).first().waitFor()
    })

    it('shows the certificate of the console', async () => {
      const { page } = context.visitor
      await page.goto('/settings?tab=certificate')
      await page.getByText(context.machine.fingerprint, { exact: false }).first().waitFor()
    })

    it('is accessible, light and dark, and keeps the selected theme', async () => {
      const { page } = context.visitor
      const findings: string[] = []
      const loading = page.getByRole('status', { name: /^Loading/ }).first()
      for (const [path, heading] of PAGES) {
        await page.goto(path)
        await page.getByRole('heading', { level: 1, name: heading }).waitFor()
        await loading.waitFor({ state: 'detached' })
        findings.push(...(await context.visitor.findingsInBothThemes()).map(each => `${path}: ${each}`))
      }
      expect(findings).toEqual([])
      const { light, dark, reloaded } = await chooseDarkTheme(page)
      expect(dark).not.toBe(light)
      expect(reloaded).toBe(dark)
      await page.goto('/')
      await page.getByText(HOST_NAME, { exact: false }).first().waitFor()
      await loading.waitFor({ state: 'detached' })
      await context.visitor.screenshot('system dashboard dark')
      await page.goto('/account')
      await page.getByRole('radio', { name: /^Light/ }).check()
    }, 240_000)
  })
}
