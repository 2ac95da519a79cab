import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { createEdited } from '../lib/edit-forms/edited.ts'
import type { EditForm } from '../lib/edit-forms/row.ts'
import { EDIT_FORMS } from '../lib/edit-forms/table.ts'
import { pagesOfNavigation } from '../lib/flows.ts'
import {
  chooseProject,
  controlsOf,
  nextChange,
  openForm,
  PROJECTS,
  saveUntouched,
  send,
  type Values,
  withValues,
} from './edit-forms.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0 })
const FORMS = Object.entries(EDIT_FORMS.resources)
/** What pages say of a reference that they cannot find. */
const MISSING = /Deleted VM|[Aa] deleted \w+|\(deleted\)|Unknown network|no longer exists/
/** What a person is not meant to read. */
const OF_THE_API = /is not valid:|[a-z]\.\d+\.[a-z]|expected \w+, received/
let values: Values

beforeAll(async () => {
  values = await createEdited(at.api)
  for (const [, form] of FORMS) for (const request of withValues(form, values).needs ?? []) await send(at.api, request)
  const [{ id: folderId }, { id: vmId }] = [
    await at.api.get<{ id: string }>('/api/v1/folders/sales'),
    await at.api.get<{ id: string }>('/api/v1/vms/web'),
  ]
  await at.api.change('PATCH', '/api/v1/backup-jobs/nightly', { allVms: false, folderIds: [folderId], vmIds: [vmId] })
  await at.api.change('PATCH', '/api/v1/alert-rules/busy', { vmIds: [vmId] })
})

const choose = (project: string) => chooseProject(at.visitor.page, project)

const loaded = () =>
  expect.poll(() => at.visitor.page.getByRole('status', { name: /^Loading/ }).count(), { timeout: 30_000 }).toBe(0)

async function open(form: EditForm, applied: () => Promise<unknown>) {
  const [url, ...controls] = form.open
  await openForm(at.visitor.page, [withValues(url, values), ...controls], applied)
  const found = controlsOf(at.visitor.page, form)
  await found.field.waitFor()
  return found
}

describe.each(PROJECTS)('with "%s" in the top bar', project => {
  let applied: () => Promise<unknown>
  beforeAll(async () => {
    applied = await choose(project)
  })

  const listed = FORMS.filter(([, form]) => !form.isInProjectList || project !== 'acme')
  it.each(listed)('the form for %s finds no fault with an untouched record', async (_, form) => {
    const { frame } = await open(form, applied)
    expect(await frame.textContent()).not.toMatch(MISSING)
    await saveUntouched(at.visitor.page, form)
  })
})

it('no page takes what is in another project for deleted', async () => {
  const { page } = at.visitor
  const applied = await choose('acme')
  const details = [
    '/routers/edge',
    '/networks/front',
    '/security-groups/mail',
    '/vms/web?tab=hardware',
    '/backups?tab=jobs',
    '/alerts?tab=rules',
  ]
  const shown: Record<string, string> = {}
  for (const href of [...(await pagesOfNavigation(page)).map(each => each.href), ...details]) {
    await page.goto(href)
    await applied()
    await page.getByRole('heading', { level: 1 }).waitFor()
    await loaded()
    shown[href] = (await page.getByRole('main').textContent()) ?? ''
  }
  expect(Object.keys(shown).filter(href => href !== '/recycle-bin' && MISSING.test(shown[href] ?? ''))).toEqual([])
  await page.goto('/routers/edge')
  await applied()
  await page.getByRole('row', { name: /^192\.0\.2\.50 mail/ }).waitFor()
  await page.getByRole('link', { name: 'lan', exact: true }).waitFor()
}, 600_000)

it('no page or form takes for deleted what has not loaded yet', async () => {
  const { page } = at.visitor
  await choose('All projects')
  const lists = /\/api\/v1\/(vms|networks|folders)\?/
  await page.route(lists, () => {})
  onTestFinished(() => page.unroute(lists))
  await page.goto('/vms/web?tab=hardware')
  await page.getByRole('button', { name: /^Remove.*adapter/ }).waitFor()
  expect(await page.getByRole('main').textContent()).not.toMatch(MISSING)
  for (const [, form] of FORMS.filter(([name]) => ['a backup job', 'an alert rule'].includes(name))) {
    const { frame } = await open(form, async () => {})
    expect(await frame.textContent()).not.toMatch(MISSING)
  }
})

describe('a value that is refused', () => {
  let applied: () => Promise<unknown>
  beforeAll(async () => {
    applied = await choose('All projects')
  })

  const texts = FORMS.filter(([, { mine }]) => mine[1] === 'mine')
  it.each(texts)('is marked, in words, in the form for %s', async (_, form) => {
    const { field, frame, save } = await open(form, applied)
    await field.evaluate(element => element.removeAttribute('maxlength'))
    await field.fill('x'.repeat(5000))
    await save.click({ force: true })
    await expect.poll(() => field.getAttribute('aria-invalid'), { timeout: 30_000 }).toBe('true')
    expect(await frame.textContent()).not.toMatch(OF_THE_API)
  })

  it('is not a name that only another project has', async () => {
    const config = { type: 'overlay', subnet: '10.96.0.0/24' }
    await at.api.post('/api/v1/networks', { name: 'front', projectId: 'acme', config })
    const { page } = at.visitor
    await page.goto('/networks')
    await page.getByRole('link', { name: 'front (acme)' }).click()
    await page.getByRole('button', { name: 'Edit', exact: true }).click()
    const [response] = await Promise.all([nextChange(page), page.getByRole('button', { name: 'Save changes' }).click()])
    expect(response.status()).toBe(200)
  })
})
