import { expect, it, onTestFinished, vi } from 'vitest'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { testWorkers } from '../../testing/core.ts'
import { createContacts } from './contacts.ts'
import { followOthers } from './others.ts'

it('stops waiting for the data of a host as soon as it is lost', { timeout: 20_000 }, async () => {
  const workers = testWorkers()
  onTestFinished(() => void workers.close())
  const never = () => new Promise<never>(() => {})
  const contacts = createContacts(never, workers.signal)
  const others = followOthers({
    core: { owns: () => false, log: { warn: vi.fn(), debug: vi.fn() } },
    members: { all: () => [{ id: 'bravo' }], get: () => undefined },
    peers: { contacts, request: never },
    relay: vi.fn(),
    withoutHost: { vms: async () => [{ id: 'from-its-record' }] },
    isHeld: () => false,
    workers,
  } as unknown as Parameters<typeof followOthers>[0])

  const listing = others.list(vmKind.name, 3_600_000)
  contacts.lost('bravo', contacts.of('bravo'))
  expect(await listing).toEqual([{ id: 'from-its-record' }])
})
