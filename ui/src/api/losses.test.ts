import { afterEach, expect, it, vi } from 'vitest'
import type { Loss } from '../../../mgmt/api-types.ts'
import { inBulk } from '../pages/vms/bulk.ts'
import { lossPlan, phraseFor } from '../plan/loss-plan.ts'
import { startEach } from '../plan/start-each.ts'
import { api } from './client.ts'
import { collectingStore, lossStore } from './losses.ts'

afterEach(() => void vi.restoreAllMocks())

const loss = (kind: Loss['kind'], name: string): Loss => ({
  kind,
  resource: { kind: 'vms', id: name, name },
  message: `${name} loses its ${kind}.`,
})
const stop = ({ id }: { id: string }) => api('POST', '/vms/{id}/actions/stop', { params: { id } })
const vms = (count: number) => Array.from({ length: count }, (_, index) => ({ id: `vm${index}`, name: `vm${index}` }))

/** A service that refuses each VM except `vm0` until it gets the ticket. Returns the VMs that it has changed. */
function judge(): string[] {
  const changed: string[] = []
  vi.spyOn(globalThis, 'fetch').mockImplementation(async url => {
    const [, id = '', accepted] = /vms\/(\w+)[^?]*(?:\?acceptLoss=(.*))?/.exec(String(url)) ?? []
    const details = { losses: [loss('backup', id)], total: 1, ticket: `t-${id}` }
    if (id !== 'vm0' && accepted !== details.ticket)
      return Response.json({ code: 'would_lose', message: '', requestId: '', details }, { status: 409 })
    changed.push(id)
    return Response.json({ taskId: id })
  })
  return changed
}

/** Waits until the dialog would open, and presses one of its buttons. Returns the number of requests in it. */
async function answer(isAccepted: boolean): Promise<number> {
  await expect.poll(() => lossStore.get().length > 0 && collectingStore.get() === 0).toBe(true)
  const questions = lossStore.get()
  for (const question of questions) question.answer(isAccepted)
  return questions.length
}

it('asks once for a whole bulk action, and repeats each request with its own ticket', async () => {
  const changed = judge()
  const result = inBulk(vms(20), stop)
  expect(await answer(true)).toBe(19)
  expect(await result).toEqual({ done: 20, failed: [] })
  expect(changed).toHaveLength(20)
})

it('changes only the harmless ones when the user declines, and reports no failure', async () => {
  const changed = judge()
  const result = inBulk(vms(9), stop)
  await answer(false)
  expect(await result).toEqual({ done: 1, failed: [], isDeclined: true })
  const started = startEach(vms(3), stop)
  expect(await answer(false)).toBe(2)
  expect((await started).get('vm2')).toMatchObject({ status: { label: 'Cancelled' } })
  expect(changed).toEqual(['vm0', 'vm0'])
})

it('asks when several items wait for the same request', async () => {
  judge()
  const shared = stop({ id: 'vm1' })
  const result = inBulk(vms(9), () => shared)
  expect(await answer(true)).toBe(1)
  expect((await result).done).toBe(9)
})

it('has a step for each kind, and wants a typed name only for data that none was typed for', () => {
  const question = (losses: Loss[], isNameTyped = false) => ({ losses, total: losses.length, isNameTyped })
  const [backups, data] = [[loss('backup', 'a'), loss('backup', 'b')], loss('data', 'a')]
  expect(lossPlan([question(backups), { ...question([data]), total: 3 }])).toMatchObject({
    steps: [{ items: [{ name: 'a loses its data.' }] }, { title: 'Backups end', items: [{}, {}] }],
    warnings: ['2 more losses are not listed.'],
  })
  expect(phraseFor([question(backups)])).toBeUndefined()
  expect(phraseFor([question([...backups, data])])).toBe('a')
  expect(phraseFor([question([data, loss('data', 'b')])])).toBe('delete data')
  expect(phraseFor([question([data], true)])).toBeUndefined()
})
