import type { Visitor } from '../../lib/browser.ts'
import { PASSWORD, type StageContext, TASK_MS } from '../../system/context.ts'
import { newVisitor } from '../logins/users.ts'

/** The browser of a new user, which says that they have no access. */
export async function memberWithoutGrants(context: StageContext, name: string): Promise<Visitor> {
  await context.api.post('/api/v1/users', { name, role: 'none', password: PASSWORD })
  const visitor = await newVisitor(context)
  visitor.context.setDefaultTimeout(TASK_MS)
  const { page } = visitor
  await page.goto('/login')
  await page.getByLabel('User').fill(name)
  await page.getByLabel('Password').fill(PASSWORD)
  await page.getByRole('button', { name: 'Log in' }).click()
  await page.getByRole('heading', { name: 'No access yet' }).waitFor()
  return visitor
}
