import { expect, it } from 'vitest'
import type { ResourcePool } from '../../../mgmt/src/model/resource-pools/resource-pool.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { until } from '../../lib/wait.ts'
import type { StageContext } from '../../system/context.ts'

/** Uses the VM `metered`. */
export function resourcePoolPagesStage(context: StageContext): void {
  it('an administrator nests resource pools, and puts a VM into one', async () => {
    const { page } = context.visitor
    const dialog = page.getByRole('dialog')
    const submit = async (name: string) => {
      await dialog.getByRole('button', { name, exact: true }).click()
      await dialog.waitFor({ state: 'hidden' })
    }
    const shop = () => context.api.get<ResourcePool>('/api/v1/resource-pools/shop')
    await context.api.post('/api/v1/resource-pools', { name: 'production', cpuLimit: 8 })

    await page.goto('/resource-pools')
    await page.getByRole('button', { name: 'Create resource pool' }).click()
    await dialog.getByLabel('Name').fill('shop')
    await dialog.getByLabel('Parent').selectOption('production')
    await dialog.getByLabel('Memory limit').fill('2.5')
    expect(await context.visitor.accessibilityFindings()).toEqual([])
    await context.visitor.screenshot('a new resource pool')
    await submit('Create')

    await page.goto(`/vms/${(await context.api.get<Vm>('/api/v1/vms/metered')).id}?tab=settings`)
    await page.getByLabel('Resource pool').selectOption('production / shop')
    await page.getByRole('button', { name: /^Save/ }).click()
    await until('it has the VM', async () => (await shop()).state.vms === 1)

    await page.goto('/resource-pools')
    await page.getByRole('button', { name: 'Edit shop' }).click()
    await dialog.getByLabel('CPU shares').fill('400')
    await dialog.getByRole('checkbox', { name: 'default' }).click()
    await submit('Save')
    await page.getByRole('row', { name: /production \/ shop 1 400/ }).waitFor()
    expect((await shop()).config).toMatchObject({ memoryLimitMiB: 2560, projectIds: [expect.any(String)] })
    await context.visitor.screenshot('resource pools')
  })
}
