import { expect } from 'vitest'
import type { VmDiagnosis } from '../../mgmt/src/insights/diagnosis.schema.ts'
import type { Vm } from '../../mgmt/src/vms/vm.schema.ts'
import { openBrowser, Visitor } from '../lib/browser.ts'
import { GUEST_MS, PASSWORD, type StageContext } from './context.ts'

export const diagnosisOf = (context: StageContext, { id }: Vm) =>
  context.api.get<VmDiagnosis>(`/api/v1/vms/${id}/diagnosis`)

export const expectDiagnosis = (context: StageContext, vm: Vm, sentence: RegExp) =>
  expect
    .poll(async () => (await diagnosisOf(context, vm)).sentence, { timeout: GUEST_MS, interval: 1000 })
    .toMatch(sentence)

/** Clicks a remedy of a VM that the Monitoring page lists as slow, and waits for the message `done`. */
export async function applyRemedy(context: StageContext, { name }: Vm, label: string, done: string): Promise<void> {
  await using browser = await openBrowser()
  const visitor = await Visitor.open(browser, context.machine.url)
  visitor.context.setDefaultTimeout(GUEST_MS)
  const { page } = visitor
  await visitor.login(PASSWORD)
  await page.getByRole('link', { name: 'Monitoring', exact: true }).click()
  await page.getByRole('region', { name: 'Slow VMs' }).getByRole('link', { name, exact: true }).click()
  await page.getByRole('button', { name: label }).click()
  await page.getByText(done).first().waitFor()
  expect(visitor.problems).toEqual([])
}
