import { once } from 'node:events'
import { expect, onTestFinished, test } from 'vitest'
import { CANCELLED } from '../../core/tasks/task-engine.ts'
import { testCore } from '../../testing/core.ts'
import { testSpec } from '../../testing/domain-spec.ts'
import type { VmContext } from '../vm.context.ts'
import { createEvacuation } from './evacuation.ts'

test('cancelling a maintenance cancels the copy of a disk', async () => {
  const core = testCore()
  onTestFinished(() => core.close())
  const vm = { id: 'db', name: 'db', hostId: 'alpha', phase: 'ready', config: testSpec({}).config }
  const context = { core, records: { all: () => [vm], find: () => vm }, powerOf: () => 'running' }
  const copying = Promise.withResolvers<void>()
  const spec = { kind: 'vm.migrate', title: 'Move db', targets: [], requestor: 'admin', cancellable: true }
  const evacuation = createEvacuation(context as unknown as VmContext, {
    migrate: async () => ({
      hostName: 'bravo',
      hasBegun: () => true,
      task: await core.tasks.start(spec, async ({ signal }) => {
        copying.resolve()
        await once(signal, 'abort')
        signal.throwIfAborted()
      }),
    }),
    optionsOf: async () => ({
      problem: null,
      liveProblem: null,
      bestHostId: 'bravo',
      hosts: [{ id: 'bravo', name: 'bravo', problem: null, liveProblem: null, poolIds: ['local'] }],
      copies: [{ volumeId: 'root', name: 'root', sizeBytes: 1, usedBytes: 1 }],
      pools: [{ id: 'local', name: 'local', shared: false, availableBytes: 2 }],
    }),
  })
  const maintenance = new AbortController()
  const lines: string[] = []
  const task = { signal: maintenance.signal, log: (line: string) => void lines.push(line), progress() {} }
  const moving = evacuation.moveRunning('alpha', { requestor: { name: 'admin' }, copyDisks: true }, task)
  await copying.promise
  maintenance.abort(CANCELLED)
  await moving
  expect(lines).toEqual([expect.stringMatching(/^"db" was not migrated: .*cancelled/)])
})
