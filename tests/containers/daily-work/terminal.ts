import { describe, expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { ApiClient } from '../../lib/api.ts'
import { PASSWORD, type StageContext } from '../../system/context.ts'
import { BRAVO } from '../../system/three-hosts.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'

const SOON = { timeout: 60_000, interval: 250 }

export function terminalStage(hosts: ContainerHosts, context: StageContext): void {
  let hostId: string
  const processes = async () =>
    (await hosts.machineOf(BRAVO).sh('ps -ww -eo unit:80,args | grep ^limiquantix-terminal')).output.trim()

  /** Returns a function that tells what the terminal has sent so far, and how it has ended. */
  const connect = (api: ApiClient, password = PASSWORD) => {
    const url = `${api.url.replace('http', 'ws')}/api/v1/hosts/${hostId}/terminal/shell`
    const socket = new WebSocket(url, { agent: api.pinned.agent, headers: { origin: api.url, ...api.credentials() } })
    const seen: unknown[] = []
    socket.on('open', () => socket.send(JSON.stringify({ password, columns: 80, rows: 24 })))
    socket.on('message', data => seen.push(data)).on('error', error => seen.push(error))
    socket.on('close', (_code, reason) => seen.push(`closed: ${reason}`))
    return () => seen.join('')
  }
  const loggedIn = async (username: string) => {
    const api = await ApiClient.connect(hosts.api.url)
    api.adopt(await api.ok('POST', '/api/v1/session', { body: { username, password: PASSWORD } }))
    return api
  }
  const inMenu = async (word: 'enable' | 'disable') => {
    const { shown, type } = hosts.machineOf(BRAVO).terminal()
    const entry = 'Terminal in the web UI'
    await type('\n')
    await expect.poll(shown, SOON).toContain('Exit')
    await type(`${new RegExp(`(\\d+)\\W+${entry}`).exec(await shown())?.[1]}\n`)
    await expect.poll(shown, SOON).toContain(`Type "${word}"`)
    await type(`${word}\n`)
    await expect.poll(shown, SOON).toContain(`is now ${word}d`)
  }

  describe('the terminal of bravo, through the first host', () => {
    it('is refused until it is enabled in the console menu of bravo', async () => {
      await hosts.bootAndJoin(BRAVO)
      hostId = (await hosts.api.get<{ id: string }>('/api/v1/hosts/bravo')).id
      await expect.poll(connect(hosts.api), SOON).toMatch(/^closed: The terminal is disabled/)
      await inMenu('enable')
    })

    it('is refused to tokens, to operators, on the customer port, and with a wrong password', async () => {
      const { api } = hosts
      const { secret } = await api.post<{ secret: string }>('/api/v1/tokens', { name: 'ci', role: 'administrator' })
      await expect.poll(connect(api.as(secret)), SOON).toMatch(/^closed: Only administrators/)
      await api.post('/api/v1/users', { name: 'olga', role: 'operator', password: PASSWORD })
      await expect.poll(connect(await loggedIn('olga')), SOON).toContain('response: 403')
      await api.change('PUT', '/api/v1/settings/customer-port', { enabled: true, sources: [] })
      const outside = await ApiClient.connect(`https://${new URL(api.url).hostname}:8443`)
      outside.adopt(await api.as().ok('POST', '/api/v1/session', { body: { username: 'admin', password: PASSWORD } }))
      await expect.poll(connect(outside), SOON).toMatch(/response: 40[14]/)
      await expect.poll(connect(api, 'not the password'), SOON).toMatch(/^closed: The current password is wrong/)
      expect(await processes()).toBe('')
    })

    it('runs commands as root, follows the size of the window, and leaves no process behind', async () => {
      const { visitor } = context
      const { page } = visitor
      const text = async () => String(await page.locator('.xterm-rows').textContent())
      const open = async () => {
        await page.getByLabel('Your password').fill(PASSWORD)
        await page.keyboard.press('Enter')
        await expect.poll(text, SOON).toContain('#')
      }
      const hasItsSize = async () => {
        const rows = await page.locator('.xterm-rows > div').count()
        await page.keyboard.type('echo size=$(stty size)\n')
        return (await text()).includes(`size=${rows} `)
      }
      await page.goto(`/hosts/${hostId}?tab=terminal`)
      await page.getByLabel('Your password').waitFor()
      await visitor.screenshot('host terminal password')
      await open()
      await page.keyboard.type('exit\n')
      await expect.poll(text, SOON).toContain('The shell has ended.')
      await page.getByRole('button', { name: 'Close terminal' }).click()
      await open()
      await page.keyboard.type('echo $(whoami) on $(uname -n); setsid sleep 9999\n')
      await expect.poll(text, SOON).toContain('root on bravo')
      await expect.poll(hasItsSize, SOON).toBe(true)
      await visitor.screenshot('host terminal')
      expect(await visitor.findingsInBothThemes()).toEqual([])
      await page.setViewportSize({ width: 1280, height: 1000 })
      await expect.poll(() => page.locator('.xterm-rows > div').count(), SOON).toBeGreaterThan(35)
      await expect.poll(hasItsSize, SOON).toBe(true)
      expect(await processes()).toContain('sleep 9999')
      await page.goto('about:blank')
      await expect.poll(processes, SOON).toBe('')
    })

    it('ends at logout and when it is disabled, and all of that is audited', async () => {
      const leaving = await loggedIn('admin')
      const [first, second] = [connect(leaving), connect(hosts.api)]
      for (const each of [first, second]) await expect.poll(each, SOON).toContain('#')
      await leaving.ok('DELETE', '/api/v1/session', {})
      await expect.poll(first, SOON).toContain('closed')
      expect(second()).not.toContain('closed')
      await inMenu('disable')
      await expect.poll(second, SOON).toContain('closed: The terminal is disabled')
      await expect.poll(processes, SOON).toBe('')
      const { items } = await (await hosts.loggedIn(BRAVO)).get<{ items: { action: string; outcome: string }[] }>(
        '/api/v1/audit?limit=200',
      )
      const count = (wanted: string) => items.filter(({ action, outcome }) => `${action} ${outcome}` === wanted).length
      expect(
        [
          'console.enable-terminal ok',
          'host.terminal.open refused',
          'host.terminal.open ok',
          'host.terminal.close ok',
        ].map(count),
      ).toEqual([1, 3, 4, 4])
    })
  })
}
