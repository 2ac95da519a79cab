import { expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { testCore } from '../../testing/core.ts'
import { arrivalsIn } from './arrivals.ts'
import { migrationStore } from './migration.store.ts'

test('a host waits for a guest that may run there in post-copy, until it has taken the VM over', async () => {
  const [core, vmId, lines] = [testCore(), newId(), [] as string[]]
  const migrations = migrationStore(core)
  const common = { sourceName: 'alpha', hostState: {} }
  const sending = { ...common, phase: 'sending', hostId: newId(), targetId: core.hostId, copies: {} } as const
  const task = { signal: new AbortController().signal, log: (line: string) => void lines.push(line) }
  await migrations.put(newId(), sending)
  await arrivalsIn(core)(core.hostId, task)

  await migrations.put(vmId, { ...sending, postCopy: true })
  const arrived = arrivalsIn(core)(core.hostId, task).then(() => migrations.get(vmId))
  await expect.poll(() => lines).toEqual(['Waiting for a post-copy migration from alpha'])
  await migrations.put(vmId, { ...common, phase: 'resuming', hostId: core.hostId })
  await migrations.delete(vmId)
  expect(await arrived).toBeUndefined()
})
