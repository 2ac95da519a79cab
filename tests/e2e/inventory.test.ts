import { text } from 'node:stream/consumers'
import { beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/api-types.ts'
import { withVms } from '../bench/stored-vms.ts'
import { controlsOf } from '../lib/controls.ts'
import { createResources } from '../lib/edit-forms/edited.ts'
import { confirmInBrowser, navigate, searchInBrowser } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const SOON = { timeout: 30_000 }

describe('a small installation', () => {
  const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
  const { click, field } = controlsOf(at)
  const heading = (name: string) => at.visitor.page.getByRole('heading', { level: 1, name, exact: true }).waitFor()
  const vm = (name: string) => at.api.get<Vm>(`/api/v1/vms/${name}`)
  const rows = () => at.visitor.page.locator('tbody td:nth-child(2) a').allTextContents()
  const open = async (name: string, tab = 'summary') => {
    await at.visitor.page.goto(`/vms/${(await vm(name)).id}?tab=${tab}`)
    await heading(name)
  }

  beforeAll(async () => {
    await createResources(at.api)
    for (let number = 1; number <= 8; number++) {
      const body = {
        name: `till-${number}`,
        description: number < 4 ? 'Version 10.10' : 'Version 10.1',
        memoryMiB: 256 * number,
        disks: [{ sizeGiB: 1 }],
        start: number < 3,
      }
      await taskDone(at.api, await at.api.post('/api/v1/vms', body))
    }
    await at.visitor.page.setViewportSize({ width: 1280, height: 720 })
  })

  it('no prefix in the palette, followed by Enter twice, changes anything', async () => {
    const { page } = at.visitor
    const changes: string[] = []
    page.on(
      'request',
      request => request.method() === 'GET' || request.url().includes('dryRun=true') || changes.push(request.url()),
    )
    const prefixes = {
      [`/vms/${(await vm('till-1')).id}`]: ['', 'shut', 'shut down till', 'reb', 'pau', 'reset', 'stop', 'protect a'],
      [`/hosts/${(await at.hostNamed('alpha')).id}`]: ['enter m', 'reb', 'power o'],
      [`/pools/${(await at.api.get<{ id: string }>('/api/v1/pools/local')).id}`]: ['enter m'],
    }
    for (const [url, all] of Object.entries(prefixes))
      for (const prefix of all) {
        await page.goto(url)
        await page.getByRole('tab', { name: 'Summary' }).waitFor()
        await searchInBrowser(page, prefix)
        await page.keyboard.press('Enter')
        await page.getByRole('dialog', { name: 'Search and commands' }).waitFor({ state: 'detached' })
        if (prefix !== '') await page.locator(':is([role=dialog], [role=alertdialog]) :focus').waitFor()
        await page.getByText('Checking…').waitFor({ state: 'detached' })
        await page.keyboard.press('Enter')
      }
    await open('redis', 'hardware')
    for (const name of ['Shut down', 'Disconnect the cable on lan']) {
      await click(name)
      await confirmInBrowser(page, 'Cancel')
    }
    expect(changes).toEqual([])
  })

  it('the palette opens on recent objects, and finds whatever has a name', async () => {
    const { page } = at.visitor
    const mac = (await vm('web')).config.nics[0]?.mac ?? ''
    await open('redis')
    await open('till-1')
    await searchInBrowser(page, '')
    await page.getByRole('group', { name: 'Recent' }).getByRole('option', { name: 'redis', selected: true }).waitFor()
    await at.visitor.screenshot('palette with recent objects')
    const input = page.getByRole('dialog').getByRole('combobox')
    const best = {
      re: 'redis',
      acm: 'acme',
      ada: 'ada',
      gold: 'gold',
      edge: 'edge',
      night: 'nightly',
      'vlan 210': 'dmz',
      '10.90.0.0/24': 'front',
      [mac.replaceAll(':', '-')]: 'web',
    }
    for (const [typed, name] of Object.entries(best)) {
      await input.fill(typed)
      await page.getByRole('option', { name, exact: true, selected: true }).waitFor()
    }
    await input.fill('till')
    const vms = page.getByRole('group', { name: 'Virtual machines' })
    await at.visitor.screenshot('palette with more results')
    await vms.getByRole('option', { name: 'Show all 8' }).click()
    await vms.getByRole('option', { name: 'till-7', selected: true }).waitFor()
    await vms.getByRole('option', { name: 'till-8' }).click()
    await heading('till-8')
  })

  it('a list returns as it was left: by Back, after a reload, and from the sidebar', async () => {
    const { page } = at.visitor
    const isAsLeft = () => expect.poll(rows, SOON).toEqual(['till-3', 'till-2', 'till-1'])
    await page.goto('/vms')
    await field('Filter virtual machines').pressSequentially('10.10')
    await click('Memory')
    await page.getByRole('columnheader', { name: 'Memory' }).and(page.locator('[aria-sort=ascending]')).waitFor()
    await click('Memory')
    await isAsLeft()
    await page.getByRole('link', { name: 'till-2' }).click()
    await heading('till-2')
    await page.goBack()
    await isAsLeft()
    await page.reload()
    await isAsLeft()
    await navigate(page, 'Hosts')
    await heading('Hosts')
    await navigate(page, 'Virtual machines')
    await isAsLeft()
    await navigate(page, 'Virtual machines')
    await expect.poll(rows, SOON).toHaveLength(10)
  })

  it('a list is exported with its filter and its chosen columns', async () => {
    const { page } = at.visitor
    await page.goto('/vms?q=till-8')
    await click('Columns')
    for (const name of ['Guest OS', 'Disk size', 'Last backup'])
      await page.getByRole('menuitemcheckbox', { name }).click()
    await page.keyboard.press('Escape')
    await page.getByRole('row', { name: /till-8.*1 GiB Never/ }).waitFor()
    const [file] = await Promise.all([page.waitForEvent('download'), click('Export CSV')])
    expect((await text(await file.createReadStream())).trim().split('\r\n')).toEqual([
      expect.stringContaining('"Memory (MiB)","Disk size (bytes)","Last backup"'),
      expect.stringMatching(/^"till-8","Off",.*,2048,1073741824,""/),
    ])
    await click('Columns')
    await page.getByRole('menuitem', { name: 'Reset columns' }).click()
  })

  it('the tree stays beside the page, and leads from console to console with a click', async () => {
    const { page } = at.visitor
    await open('till-1', 'console')
    await click('Show tree')
    await field('Tree').selectOption('host')
    await page.reload()
    await page.getByRole('navigation', { name: 'Inventory' }).getByRole('link', { name: 'till-2' }).click()
    await page.getByRole('img', { name: 'Screen of till-2' }).waitFor()
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    expect(await at.visitor.sidewaysOverflow()).toBe(0)
    await at.visitor.screenshot('tree beside a console')
  })

  it('the tree is used by keyboard', async () => {
    const { page } = at.visitor
    await open('till-2', 'hardware')
    const tree = page.getByRole('navigation', { name: 'Inventory' })
    await tree.getByRole('link', { name: 'till-2' }).and(page.locator('[tabindex="0"]')).press('ArrowDown')
    await page.keyboard.press('Enter')
    await heading('till-3')
    await page.getByRole('tab', { name: 'Hardware', selected: true }).waitFor()
    for (const key of ['ArrowLeft', 'ArrowLeft', 'Enter']) await page.keyboard.press(key)
    await heading('alpha')
    expect(await tree.getByRole('link').count()).toBe(2)
    await at.visitor.screenshot('tree beside a host')
  })
})

describe('10,000 VMs', () => {
  const at = fixture({ setUp: true, seed: 1, validateResponses: false, prepare: withVms(10_000, 0) })

  it('are all in the CSV file, and all within reach in the tree', async () => {
    const { page } = at.visitor
    await page.setViewportSize({ width: 1280, height: 720 })
    await page.goto('/vms?tree=folder')
    const [file] = await Promise.all([page.waitForEvent('download'), controlsOf(at).click('Export CSV')])
    const [, ...lines] = (await text(await file.createReadStream())).trim().split('\r\n')
    expect(new Set(lines).size).toBe(10_000)
    const links = page.getByRole('navigation', { name: 'Folders' }).getByRole('link')
    await links.first().press('ArrowRight')
    await page.keyboard.press('End')
    expect(lines.at(-1)).toContain(await links.and(page.locator(':focus')).textContent())
    expect(await links.count()).toBeLessThan(50)
    await at.visitor.theme('dark')
    await at.visitor.screenshot('tree of many VMs')
  })
})
