import { expect, onTestFinished, test } from 'vitest'
import type { HostStatus } from '../../../cluster/placement/placement.port.ts'
import { ApiError } from '../../../core/api/errors.ts'
import { newId } from '../../../core/lib/id.ts'
import type { Store } from '../../../core/store/store.ts'
import { testCore } from '../../../testing/core.ts'
import { queueStore } from './queue.store.ts'
import { createMigrationQueue } from './queue.ts'
import { migrationSettings } from './settings.ts'

const [X, Y] = [newId(), newId()]

/** Two source hosts with one store. Each host may send two VMs, and receive one. */
async function setUp(wrap = (store: Store) => store) {
  const first = testCore()
  onTestFinished(() => first.close())
  const cores = [first, testCore(first.store)]
  await migrationSettings(first).update({ maxOutgoing: 2, maxIncoming: 1 }, 0)
  const states = cores.map((): HostStatus['state'] => ({ status: 'online', version: '2.0.0' }))
  const hostStatuses = async () =>
    cores.map(({ hostId }, index) => ({ id: hostId, name: hostId, state: states[index] ?? expect.fail() }))
  const service = (index: number) => {
    const core = cores[index] ?? expect.fail()
    const queue = createMigrationQueue(
      { ...core, workers: core.workers.group(), store: wrap(core.store) },
      { hostStatuses },
    )
    const send = (targetId: string, { check = async () => {}, isUrgent = false } = {}) => {
      const ticket = queue.enter({ vmId: newId(), hostId: core.hostId, targetId, cpus: 1, memoryMiB: 1, isOn: true })
      const [cancel, outcome] = [new AbortController(), Promise.withResolvers<string>()]
      const admitted = ticket.admitted({ signal: cancel.signal, check, isUrgent, onQueued: outcome.resolve })
      admitted.then(() => outcome.resolve('begins'), outcome.reject)
      return { release: ticket.release, admitted, cancel, outcome: outcome.promise }
    }
    return { queue, send }
  }
  const stored = async () => (await queueStore(first.store).read()).reservations.length
  return { alpha: service(0), bravo: service(1), service, states, stored }
}

test('of two hosts that decide at the same moment, one gets the last slot, and the other the next', async () => {
  const { alpha, bravo, stored } = await setUp()
  const bothHaveRead = Promise.withResolvers<void>()
  let checks = 0
  const check = async () => (++checks === 2 ? bothHaveRead.resolve() : await bothHaveRead.promise)
  const moves = [alpha.send(X, { check }), bravo.send(X, { check })]
  const outcomes = await Promise.all(moves.map(({ outcome }) => outcome))
  expect(outcomes.toSorted()).toEqual(['begins', 'maxIncoming'])
  const [winner, loser] = outcomes[0] === 'begins' ? moves : moves.toReversed()
  await winner?.release()
  await loser?.admitted
  await loser?.release()
  expect(await stored()).toBe(0)
})

test('a busy target does not hold up other migrations, and an urgent one ignores the limits', async () => {
  const { alpha } = await setUp()
  const moves = [alpha.send(X), alpha.send(X), alpha.send(Y), alpha.send(newId())]
  const outcomes = await Promise.all(moves.map(({ outcome }) => outcome))
  expect([outcomes[0], outcomes[2], outcomes[3]]).toEqual(['begins', 'begins', 'maxOutgoing'])
  expect(outcomes[1]).toMatch(/^max/)
  expect(await alpha.send(X, { isUrgent: true }).outcome).toBe('begins')
  for (const { cancel } of moves) cancel.abort()
})

test('slots are given in order, across hosts, and not to a cancelled migration', async () => {
  const { alpha, bravo } = await setUp()
  const moves = []
  for (const host of [alpha, alpha, bravo, alpha]) {
    moves.push(host.send(X))
    await moves.at(-1)?.outcome
  }
  const [running, cancelled, next, last] = moves
  cancelled?.cancel.abort(new Error('cancelled'))
  await expect(cancelled?.admitted).rejects.toThrow('cancelled')
  await cancelled?.release()
  await running?.release()
  expect(await Promise.race([next?.admitted.then(() => 'next'), last?.admitted.then(() => 'last')])).toBe('next')
  await next?.release()
  await last?.admitted
})

test('a queued migration fails when its target has become unsuitable, but outlasts a loss of quorum', async () => {
  let refusals = 0
  const { alpha } = await setUp(store => ({
    ...store,
    async commit(operations, conditions) {
      if (operations[0]?.op === 'put' && refusals-- > 0) throw new ApiError('unavailable', 'There is no quorum.')
      return await store.commit(operations, conditions)
    },
  }))
  let isFull = false
  const check = async () => {
    if (isFull) throw new ApiError('illegal_state', 'It is full.')
  }
  const [running, refused, patient] = [alpha.send(X), alpha.send(X, { check }), alpha.send(X)]
  await patient.outcome
  ;[isFull, refusals] = [true, 1]
  await running.release()
  await expect(refused.admitted).rejects.toThrow('It is full.')
  await refused.release()
  await patient.admitted
  expect(refusals).toBeLessThan(0)
})

test.each(['fails', 'is rolled back', 'restarts its service'])('a host that %s frees its slots', async what => {
  const { alpha, bravo, service, states } = await setUp()
  await alpha.send(X).admitted
  const waiting = bravo.send(X)
  expect(await waiting.outcome).toBe('maxIncoming')
  if (what === 'fails') states[0] = { status: 'offline', version: '2.0.0' }
  else if (what === 'is rolled back') states[0] = { status: 'online', version: '1.0.0' }
  else service(0).queue.start()
  await waiting.admitted
})
