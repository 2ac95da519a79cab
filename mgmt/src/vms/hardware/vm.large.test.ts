import { expect, test } from 'vitest'
import type { VmUpdate } from '../../model/vms/vm.schema.ts'
import { BY, testVms, wanted } from '../../testing/vms.ts'
import type { VmSpec } from '../vm.driver.ts'

type Test = Awaited<ReturnType<typeof testVms>>
const update = async ({ service }: Test, id: string, change: VmUpdate) => {
  await service.update(id, change, service.get(id).revision)
  return service.get(id).vm
}

test('a new VM gets queues and threads for its size, and keeps them until they are reset', async () => {
  await using t = await testVms()
  const id = await t.make({ cpus: 6 })
  expect((await update(t, id, { cpus: 32 })).config).toMatchObject({ networkQueues: 6, ioThreads: 2 })
  const reset = await update(t, id, { networkQueues: null, ioThreads: null })
  expect(reset.config).toMatchObject({ networkQueues: 8, ioThreads: 4 })
})

test('the pinning has to fit the host and the size of the VM, and waits for a restart', async () => {
  await using t = await testVms()
  const refusal = { code: 'invalid_request', details: { field: 'pinnedCpus' } }
  await expect(t.service.create(wanted({ pinnedCpus: '7-8' }), BY)).rejects.toMatchObject(refusal)
  const id = await t.make({ pinnedCpus: '2 - 3', start: true })
  await expect(update(t, id, { cpus: 3 })).rejects.toMatchObject(refusal)
  const { state } = await update(t, id, { pinnedCpus: null })
  expect(state.pending).toEqual([{ name: 'CPU pinning', now: '2-3', next: 'none' }])
})

test('the memory of a VM with huge pages consists of whole pages', async () => {
  await using t = await testVms()
  const refusal = { code: 'invalid_request', details: { field: 'memoryMiB' } }
  await expect(t.service.create(wanted({ hugePages: true, memoryMiB: 1025 }), BY)).rejects.toMatchObject(refusal)
  const id = await t.make({ hugePages: true })
  await expect(update(t, id, { memoryMiB: 1025 })).rejects.toMatchObject(refusal)
})

test('each start puts the cluster baseline into the definition', async () => {
  const defined: VmSpec['clusterCpu'][] = []
  await using t = await testVms({
    wrapDriver: driver => ({
      ...driver,
      define(spec, options) {
        if (spec.clusterCpu !== undefined) defined.push(spec.clusterCpu)
        return driver.define(spec, options)
      },
    }),
  })
  const id = await t.make({ cpuModel: 'cluster', start: true })
  for (const action of ['stop', 'start'] as const) await t.ended(t.service.power(id, action, BY))
  expect(defined.map(cpu => cpu?.model)).toEqual(['Icelake-Server', 'Icelake-Server'])
})
