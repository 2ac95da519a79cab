import type { Page } from 'playwright-core'
import type { Visitor } from './browser.ts'
import { colours } from './picture.ts'
import type { Picture } from './png.ts'
import { until } from './wait.ts'

/** User actions in the browser, for tests on the simulator and on the appliance. */

const sidebar = (page: Page) => page.getByRole('navigation', { name: 'Main' })
const sectionLinks = (page: Page) => page.getByRole('navigation', { name: 'Section' }).getByRole('link')

/** Clicks an entry of the sidebar, and then one of its pages: `navigate(page, 'Storage', 'Images')`. */
export async function navigate(page: Page, section: string, name?: string): Promise<void> {
  // A count may follow the label.
  await sidebar(page)
    .getByRole('link', { name: new RegExp(`^${section}`) })
    .click()
  if (name !== undefined)
    await sectionLinks(page)
      .filter({ hasText: new RegExp(`^${name}$`) })
      .click()
}

/** Clicks through the sidebar, and returns the pages that it leads to for this user. */
export async function pagesOfNavigation(page: Page): Promise<{ label: string; href: string }[]> {
  const entries = sidebar(page).getByRole('link')
  await entries.first().waitFor()
  const pages = []
  for (const entry of await entries.all()) {
    await entry.click()
    await entry.and(page.locator('[aria-current=page]')).waitFor()
    const links = await sectionLinks(page).all()
    for (const link of links.length > 0 ? links : [entry]) {
      const label = ((await link.textContent()) ?? '').replace(/\d.*/, '')
      pages.push({ label, href: (await link.getAttribute('href')) ?? '' })
    }
  }
  return pages
}

/** Opens a tab of the user's own account from the menu in the top bar. */
export async function openAccount(page: Page, tab = 'Profile'): Promise<void> {
  await page.getByRole('button', { name: 'Account', exact: true }).click()
  await page.getByRole('menuitem', { name: 'Account' }).click()
  await page.getByRole('tablist', { name: 'Account' }).getByRole('tab', { name: tab }).click()
}

/** A script that notes every value of a progress bar in the page: a poll can miss all of a fast upload. */
const watchProgress = (label: string) => `
  window.progressSeen = new Set()
  new MutationObserver(() => {
    const value = document.querySelector('[role=progressbar][aria-label="${label}"]')?.getAttribute('aria-valuenow')
    if (value) progressSeen.add(Number(value))
  }).observe(document.body, { subtree: true, childList: true, attributeFilter: ['aria-valuenow'] })`

/** Uploads a file on the images page and waits until it is ready. Returns the percentages shown by the progress bar. */
export async function uploadInBrowser(
  { page }: Visitor,
  file: { path: string; name: string },
  deadlineMs = 240_000,
): Promise<number[]> {
  await page.goto('/images')
  const chooser = page.waitForEvent('filechooser')
  await page.getByRole('button', { name: 'Upload image' }).first().click()
  await (await chooser).setFiles(file.path)
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Name').fill(file.name)
  await page.evaluate(watchProgress(`Upload of ${file.name}`))
  await dialog.getByRole('button', { name: 'Upload' }).click()
  await dialog.waitFor({ state: 'hidden' })
  await page
    .getByText(/^Ready, /)
    .first()
    .waitFor({ timeout: deadlineMs })
  await page.getByRole('row', { name: new RegExp(`\\b${file.name}\\b`) }).waitFor()
  return (await page.evaluate<number[]>('[...progressSeen]')).sort((a, b) => a - b)
}

/** Creates and starts a VM from an ISO that is uploaded in the dialog, with default settings. */
export async function createFromIso({ page }: Visitor, path: string, deadlineMs: number): Promise<void> {
  await page.goto('/vms/new')
  const chooser = page.waitForEvent('filechooser')
  await page.getByRole('button', { name: 'Upload image' }).click()
  await (await chooser).setFiles(path)
  await page.getByRole('dialog').getByRole('button', { name: 'Upload' }).click()
  const iso = page.getByRole('combobox', { name: 'ISO' })
  await until('the uploaded ISO is chosen', async () => (await iso.inputValue()) !== '', { deadlineMs })
  await page.getByRole('button', { name: 'Create and start' }).click()
}

export interface WizardInput {
  name: string
  source: 'ISO' | 'Disk image'
  image: string
  memoryMiB: number
  diskGiB: number
  network: string
  firmware: 'UEFI' | 'BIOS'
  /** Also starts the VM. */
  start: boolean
}

/** Opens the page for a new VM and enters the name. */
export async function nameInWizard(page: Page, name: string, deadlineMs = 60_000): Promise<void> {
  await page.goto('/vms/new')
  const field = page.getByLabel('Name')
  // The suggested name appears a moment later: typing before that would mix the two.
  await until('a name is suggested', async () => (await field.inputValue()) !== '', { deadlineMs, everyMs: 50 })
  await field.fill(name)
}

/** Fills in the page for a new VM and waits until it is created; its page is open then. */
export async function createInBrowser({ page }: Visitor, input: WizardInput, deadlineMs = 60_000): Promise<void> {
  await nameInWizard(page, input.name, deadlineMs)
  await page.getByRole('radio', { name: new RegExp(`^${input.source}`) }).check()
  await page.getByRole('combobox', { name: input.source }).fill(input.image)
  await page.getByRole('option', { name: new RegExp(`^${input.image}`) }).click()
  await page.getByRole('textbox', { name: 'CPUs' }).fill('1')
  await page.getByLabel('Unit of memory').selectOption('MiB')
  await page.getByRole('textbox', { name: 'Memory' }).fill(String(input.memoryMiB))
  await page.getByRole('textbox', { name: 'Size' }).fill(String(input.diskGiB))
  const network = page.getByLabel('Network of adapter 1')
  const option = network.getByRole('option').filter({ hasText: new RegExp(`^${input.network} `) })
  await network.selectOption((await option.getAttribute('value')) ?? '')
  await page.getByText(/^Advanced/).click()
  await page.getByRole('radio', { name: new RegExp(`^${input.firmware}`) }).check()
  await page.getByRole('button', { name: input.start ? 'Create and start' : 'Create only' }).click()
  const made = page.getByRole('heading', { level: 1, name: input.name, exact: true })
  const refusal = page.getByRole('main').getByRole('alert')
  await made.or(refusal).first().waitFor({ timeout: deadlineMs })
  if (await refusal.isVisible()) throw new Error(`the VM was not made: ${await refusal.textContent()}`)
}

/** Opens the search with the keyboard, and types into it. */
export async function searchInBrowser(page: Page, text: string): Promise<void> {
  const dialog = page.getByRole('dialog', { name: 'Search and commands' })
  await dialog.waitFor({ state: 'detached' })
  await page.keyboard.press('Control+k')
  // The field gets the focus a frame after the dialog appears.
  await dialog.getByRole('combobox').and(page.locator(':focus')).waitFor()
  await page.keyboard.type(text)
}

/** Selects a power action in the menu of the open VM page. */
export async function actInBrowser(page: Page, action: string): Promise<void> {
  await page.getByRole('button', { name: 'Actions', exact: true }).click()
  await page.getByRole('menuitem', { name: action, exact: true }).click()
}

/** Answers the open question with one of its buttons. */
export async function confirmInBrowser(page: Page, answer: string): Promise<void> {
  await page.getByRole('alertdialog').getByRole('button', { name: answer, exact: true }).click()
}

/** Selects an action in the menu of a row. */
export async function actOnRow(page: Page, name: string, action: string): Promise<void> {
  await page.getByRole('button', { name: `Actions for ${name}`, exact: true }).click()
  await page.getByRole('menuitem', { name: action, exact: true }).click()
}

/** Deletes the VM of the open page; the list of VMs is open then. */
export async function deleteInBrowser(page: Page): Promise<void> {
  await actInBrowser(page, 'Delete…')
  await page.getByRole('alertdialog').getByText('You can undo this').waitFor()
  await confirmInBrowser(page, 'Delete')
  await page.getByRole('heading', { level: 1, name: 'Virtual machines' }).waitFor()
}

/** Waits for a state in the list of VMs. */
export async function stateInList(page: Page, name: string, state: string, deadlineMs = 60_000): Promise<void> {
  const row = page.getByRole('row').filter({ has: page.getByRole('link', { name, exact: true }) })
  await row.getByText(state, { exact: true }).waitFor({ timeout: deadlineMs })
}

/** The VM's screen in the open console tab, once it has at least `colours` colours. */
export async function screenInBrowser(
  visitor: Visitor,
  name: string,
  options: { colours: number; deadlineMs: number },
): Promise<Picture> {
  const { colours: wanted, deadlineMs } = options
  await visitor.page.getByRole('img', { name: `Screen of ${name}` }).waitFor({ timeout: deadlineMs })
  const check = async () => {
    const picture = await visitor.canvas()
    return colours(picture) >= wanted && picture
  }
  return await until(`the screen of ${name} shows a picture`, check, { deadlineMs, everyMs: 500 })
}

/** Text of the serial terminal in the open tab. */
export async function terminalText(page: Page, name: string): Promise<string> {
  return (await page.getByRole('region', { name: new RegExp(`Serial terminal of ${name}`) }).textContent()) ?? ''
}
