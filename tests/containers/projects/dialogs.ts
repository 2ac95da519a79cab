import type { Locator } from 'playwright-core'
import type { Visitor } from '../../lib/browser.ts'

export async function choose(within: Locator, label: string, name: string) {
  await within.getByRole('combobox', { name: label }).fill(name)
  await within.page().getByRole('option', { name }).last().click()
}

/** Opens the dialog of a button, and sends it. */
export async function inDialog(
  { page }: Visitor,
  button: string,
  action: string,
  fill: (dialog: Locator) => Promise<unknown>,
) {
  await page.getByRole('button', { name: button, exact: true }).first().click()
  const dialog = page.getByRole('dialog', { name: button })
  await fill(dialog)
  await dialog.getByRole('button', { name: action, exact: true }).click()
  await dialog.waitFor({ state: 'detached' })
}

/** Completes the open dialog of a transfer. */
export async function transferTo({ page }: Visitor, project: string) {
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Project').selectOption(project)
  await dialog.getByRole('button', { name: 'Transfer', exact: true }).click()
  await dialog.waitFor({ state: 'detached' })
}
