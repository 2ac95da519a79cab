import type { Visitor } from './browser.ts'

/** Buttons, fields and row menus by their exact names. The visitor is looked up at each use. */
export function controlsOf(owner: { readonly visitor: Visitor }) {
  const page = () => owner.visitor.page
  const field = (label: string) => page().getByLabel(label, { exact: true })
  return {
    field,
    fill: (label: string, value: string) => field(label).fill(value),
    click: (name: string) => page().getByRole('button', { name, exact: true }).click(),
    async choose(row: string, name: string) {
      await page()
        .getByRole('button', { name: `Actions for ${row}` })
        .first()
        .click()
      await page().getByRole('menuitem', { name, exact: true }).click()
    },
  }
}
