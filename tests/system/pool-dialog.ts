import type { Locator } from 'playwright-core'
import type { StageContext } from './context.ts'

/** Creates a pool in the browser, and waits until the page shows it online. `choose` fills the fields of its type. */
export async function createInDialog(
  { visitor }: StageContext,
  { name, type, deadlineMs }: { name: string; type: RegExp; deadlineMs: number },
  choose: (dialog: Locator) => Promise<void>,
): Promise<void> {
  const { page } = visitor
  await page.goto('/pools')
  await page.getByRole('button', { name: 'Create pool' }).click()
  const dialog = page.getByRole('dialog', { name: 'Create storage pool' })
  await dialog.getByRole('radio', { name: type }).check()
  await choose(dialog)
  await dialog.getByLabel('Name').fill(name)
  await dialog.getByRole('button', { name: 'Create pool' }).click()
  // The disk of this computer, on which servers of the tests have their files, may be nearly full.
  const online = page.getByRole('row', { name }).getByText(/^(Online|Filling up)$/)
  await online.first().waitFor({ timeout: deadlineMs })
  await visitor.screenshot(`pool ${name}`)
  // An open page keeps an emulated host busy.
  await page.goto('about:blank')
}
