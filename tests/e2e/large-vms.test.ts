import { expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0 })

it('a VM gets NUMA nodes, a pinning that fits its host, huge pages, more I/O threads and nested virtualisation', async () => {
  const { page } = at.visitor
  const created = await at.api.post<{ taskId: string; resourceId: string }>('/api/v1/vms', { name: 'sql', cpus: 8 })
  await taskDone(at.api, created)
  await page.goto(`/vms/${created.resourceId}?tab=hardware`)
  await page.getByText(/^Advanced/).click()
  const edit = async (name: string) => {
    await page.getByRole('button', { name: `Edit ${name}` }).click()
    return page.getByRole('form', { name })
  }
  const save = () => page.getByRole('button', { name: 'Save' }).click()
  const shows = (text: string) => page.getByText(text).waitFor()

  const topology = await edit('Topology')
  await topology.getByLabel('Sockets').fill('2')
  await topology.getByRole('switch', { name: 'Virtual NUMA' }).click()
  await save()
  await shows('2 sockets, 1 thread per core, 2 NUMA nodes')

  const hostCpus = (await edit('CPU pinning')).getByLabel('Host CPUs')
  await shows('CPUs 8-15,24-31')
  await hostCpus.fill('6-13')
  await save()
  await shows('has CPUs 6 and 8 in different NUMA nodes')
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('CPU pinning that does not fit the host')
  await hostCpus.fill('4-7, 12-15')
  await save()
  await shows('Host CPUs 4-7,12-15')

  await (await edit('Huge pages')).getByRole('switch').click()
  await save()
  await page.getByText('Reserved', { exact: true }).waitFor()

  await shows('8 network queues, 2 I/O threads')
  await (await edit('Parallel I/O')).getByLabel('I/O threads').fill('4')
  await save()
  await shows('8 network queues, 4 I/O threads')

  const nesting = await edit('Nested virtualisation')
  await nesting.getByRole('combobox').selectOption('on')
  await save()
  await nesting.waitFor({ state: 'hidden' })
  expect((await at.api.get<Vm>(`/api/v1/vms/${created.resourceId}`)).config).toMatchObject({
    numa: true,
    pinnedCpus: '4-7,12-15',
    hugePages: true,
    ioThreads: 4,
    nestedVirtualisation: 'on',
  })
})
