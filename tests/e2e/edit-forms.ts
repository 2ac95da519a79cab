import type { Locator, Page } from 'playwright-core'
import { beforeAll, expect, it, vi } from 'vitest'
import type { Change } from '../../mgmt/api-types.ts'
import type { ApiClient } from '../lib/api.ts'
import type { ApiRequest, EditForm } from '../lib/edit-forms/row.ts'
import { confirmInBrowser, navigate } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import type { Fixture } from './fixture.ts'

/** What the words in braces stand for. */
export type Values = Record<string, string | number | undefined>

export function withValues<T>(template: T, values: Values): T {
  return JSON.parse(JSON.stringify(template), (_, item) => {
    if (typeof item !== 'string') return item
    if (/^\{\w+\}$/.test(item)) return values[item.slice(1, -1)]
    return item.replace(/\{(\w+)\}/g, (_, word) => String(values[word]))
  })
}

/** The choices of the top bar. */
export const PROJECTS = ['default', 'acme', 'All projects']

/** Returns a function that waits until a page that has just been loaded has applied the choice. */
export async function chooseProject(page: Page, project: string) {
  const switcher = page.getByLabel('Current project')
  await page.goto('/')
  const [id] = await switcher.selectOption({ label: project })
  const applied = () => vi.waitFor(async () => expect(await switcher.inputValue()).toBe(id), 60_000)
  await applied()
  return applied
}

export async function openForm(page: Page, [url, ...controls]: EditForm['open'], whenLoaded?: () => Promise<unknown>) {
  await page.goto(url)
  await whenLoaded?.()
  for (const name of controls) {
    const named = { name, exact: true }
    const control = page.getByRole('button', named).or(page.getByRole('menuitem', named))
    // The tree shows a menu only for the entry that has the pointer or the focus.
    await control.focus()
    await control.click()
  }
}

/** The field that a row names, the frame of its form, and the button that saves it. */
export function controlsOf(page: Page, { mine: [label, input] }: EditForm) {
  const labelled =
    input === true
      ? page.getByRole('checkbox', { name: label }).or(page.getByRole('switch', { name: label }))
      : page.getByLabel(label, { exact: true })
  const frame = page.locator('[role=dialog], main form').filter({ has: labelled })
  return { field: page.locator('form').locator(labelled), frame: frame.first(), save: frame.locator('[type=submit]') }
}

export const nextChange = (page: Page) =>
  page.waitForResponse(response => response.request().method() !== 'GET' && !response.url().includes('dryRun'))

/** The open form finds no fault with its record: it saves that, or says that there is nothing to save. */
export async function saveUntouched(page: Page, form: EditForm) {
  const { field, frame, save } = controlsOf(page, form)
  await field.waitFor()
  const reason = () =>
    save.evaluate(
      button => button.ownerDocument.getElementById(button.getAttribute('aria-describedby') ?? '')?.textContent ?? '',
    )
  await expect.poll(reason, { timeout: 30_000 }).toMatch(/^$|^No changes/)
  expect(await frame.locator('[aria-invalid=true]').count()).toBe(0)
  if ((await reason()) !== '') return
  const [response] = await Promise.all([nextChange(page), save.click()])
  expect(response.status(), response.ok() ? '' : await response.text()).toBeLessThan(300)
}

async function enter(field: Locator, input: string | true) {
  if (input === true) await field.check()
  else if (await field.evaluate(element => element.tagName === 'SELECT')) await field.selectOption(input)
  else {
    await field.fill(input)
    if ((await field.getAttribute('role')) === 'combobox')
      await field.page().getByRole('option', { name: input, exact: true }).click()
  }
}

export async function send(api: ApiClient, [method, path, body]: ApiRequest) {
  const sent = await api.ok<{ taskId?: string } | undefined>(method, `/api/v1${path}`, {
    body,
    headers: { 'if-match': '*' },
  })
  if (sent.body?.taskId) await taskDone(api, { taskId: sent.body.taskId })
}

async function pendingChanges(api: ApiClient) {
  const { items } = await api.get<{ items: Change[] }>('/api/v1/changes')
  return items.filter(({ status }) => status !== 'confirmed' && status !== 'reverted')
}

const confirmChanges = (api: ApiClient) =>
  until('no change of a host is pending', async () => {
    const pending = await pendingChanges(api)
    for (const { id, status } of pending)
      if (status === 'waiting') await api.post(`/api/v1/changes/${id}/actions/confirm`)
    return pending.length === 0
  })

/** A pending change blocks the host's forms, so the page must have seen it come and go before the user saves. */
async function sendAsColleague({ api, visitor }: Fixture, request: ApiRequest) {
  await send(api, request)
  if ((await pendingChanges(api)).length === 0) return
  const banner = visitor.page.getByText('Confirm change', { exact: true })
  await banner.waitFor()
  await confirmChanges(api)
  await banner.waitFor({ state: 'detached' })
}

/** A test for each of these rows. `prepare` sets up what they share. Each form is first saved untouched in `projects`. */
export function testEditForms(
  at: Fixture,
  forms: Record<string, EditForm>,
  prepare: () => Promise<Values>,
  projects: readonly string[] = [],
) {
  let values: Values
  beforeAll(async () => {
    values = await prepare()
    if (projects.includes('acme')) await at.api.post('/api/v1/projects', { name: 'acme' })
    await at.visitor.page.setViewportSize({ width: 1280, height: 720 })
  })

  it.each(Object.entries(forms))('the form for %s keeps its input, and the change of a colleague', async (_, form) => {
    const {
      api,
      visitor: { page },
    } = at
    const [[url, ...controls], [, input, stored]] = [form.open, form.mine]
    const { needs = [], theirs, read } = withValues(form, values)
    for (const request of needs) await send(api, request)
    await confirmChanges(api)
    for (const project of form.isIncomplete ? [] : projects) {
      await openForm(page, [withValues(url, values), ...controls], await chooseProject(page, project))
      await saveUntouched(page, form)
      await confirmChanges(api)
    }

    await openForm(page, [withValues(url, values), ...controls])
    const { field, save } = controlsOf(page, form)
    await enter(field, input)
    if (await page.getByRole('dialog').isVisible()) {
      await page.mouse.click(5, 5)
      await field.press('Escape')
    } else await navigate(page, 'Dashboard')
    await confirmInBrowser(page, 'Keep editing')

    await sendAsColleague(at, theirs)
    await save.click()
    if (form.conflicts) {
      await page.getByText('Nothing was saved. Save again to use yours.').waitFor()
      await save.click()
    }

    const [, path, body] = theirs
    const result = read ?? ('name' in stored ? path.replace(/[^/]+$/, String(stored.name)) : path)
    const current = async () => {
      await confirmChanges(api)
      const { body: found } = await api.call<{ config?: object }>('GET', `/api/v1${result}`)
      return { ...found, ...found.config }
    }
    await expect.poll(current, { timeout: 30_000, interval: 200 }).toMatchObject(read ? stored : { ...body, ...stored })
    await confirmChanges(api)
  })
}
