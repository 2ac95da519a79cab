import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { VmDiagnosis } from '../../mgmt/src/monitoring/insights/diagnosis.schema.ts'
import { administratorAt } from './administrator.ts'
import { GUEST_MS, type StageContext } from './context.ts'

export const diagnosisOf = (context: StageContext, { id }: Vm) =>
  context.api.get<VmDiagnosis>(`/api/v1/vms/${id}/diagnosis`)

export const expectDiagnosis = (context: StageContext, vm: Vm, sentence: RegExp) =>
  expect
    .poll(async () => (await diagnosisOf(context, vm)).sentence, { timeout: GUEST_MS, interval: 1000 })
    .toMatch(sentence)

/** Opens a VM that the Monitoring page lists as slow. */
async function onSlowVm(context: StageContext, { name }: Vm, act: (page: Page) => Promise<void>): Promise<void> {
  await using visitor = await administratorAt(context.machine.url, GUEST_MS)
  const { page } = visitor
  await page.getByRole('link', { name: 'Monitoring', exact: true }).click()
  await page.getByRole('region', { name: 'Slow VMs' }).getByRole('link', { name, exact: true }).click()
  await act(page)
  expect(visitor.problems).toEqual([])
}

/** Clicks a remedy, and waits for the message `done`. */
export const applyRemedy = (context: StageContext, vm: Vm, label: string, done: string) =>
  onSlowVm(context, vm, async page => {
    await page.getByRole('button', { name: label }).click()
    await page.getByText(done).first().waitFor()
  })

/** Follows a remedy that leads to the hardware of `target`. */
export const followRemedy = (context: StageContext, vm: Vm, label: string, target = vm) =>
  onSlowVm(context, vm, async page => {
    await page.getByRole('link', { name: label }).click()
    await page.getByRole('button', { name: 'Edit CPU', exact: true }).waitFor()
    expect(page.url()).toContain(target.id)
  })
