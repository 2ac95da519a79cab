import type { Page } from 'playwright-core'

type Login = { name: string; address: string; user: string; password: string }

/** Connects as a user does, and waits for the assessment. Resolves with its verdict. */
export async function connectAndAssess(page: Page, { name, address, user, password }: Login): Promise<string> {
  await page.goto('/vmware')
  await page.getByRole('button', { name: 'Connect to VMware' }).click()
  const dialog = page.getByRole('dialog')
  for (const [label, value] of Object.entries({ Address: address, Name: name, User: user, Password: password }))
    await dialog.getByLabel(label, { exact: true }).fill(value)
  await dialog.getByRole('button', { name: 'Continue' }).click()
  await dialog.getByLabel('Accept this certificate').check()
  await dialog.getByRole('button', { name: 'Connect', exact: true }).click()
  return (await page.getByRole('heading', { name: /can be imported/ }).textContent()) ?? ''
}

/** On the page of a source. Resolves with the text of the findings. */
export async function checkSource(page: Page): Promise<string> {
  await page.getByRole('button', { name: 'Check source' }).click()
  return (await page.getByRole('region', { name: 'Last check' }).getByRole('table').textContent()) ?? ''
}

/** On the page of a source. `networkIds` replace the proposals for the port groups of these names. */
export async function applyMapping(page: Page, networkIds: Record<string, string> = {}): Promise<void> {
  await page.getByRole('tab', { name: 'Mapping' }).click()
  for (const [portGroup, networkId] of Object.entries(networkIds))
    await page.getByLabel(`Network for ${portGroup}`, { exact: true }).selectOption(networkId)
  await page.getByRole('button', { name: 'Apply mapping' }).click()
  await page.getByText('Not applied').first().waitFor({ state: 'detached' })
}
