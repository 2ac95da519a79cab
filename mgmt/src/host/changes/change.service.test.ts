import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pino } from 'pino'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Core } from '../../core/api/ports.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import type { Store } from '../../core/store/store.ts'
import { testWorkers } from '../../testing/core.ts'
import type { ChangeExecutor, NewChange } from './change.port.ts'
import type { ChangeStatus } from './change.schema.ts'
import { type ChangeService, createChangeService } from './change.service.ts'

const HOST = '3274209c-f637-4013-9a80-43d94ad55563'
const ADMIN = { name: 'admin' }
let dir: string
let store: Store
let open: ChangeService[]

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'changes-'))
  store = openSqliteStore(join(dir, 'state.db'))
  open = []
})
afterEach(async () => {
  for (const service of open) await service.close()
  await store.close()
  await rm(dir, { recursive: true })
})

/** The titles of the tasks. */
const reported: string[] = []

/** A machine with one setting: the permanent value, and the current one. */
function machine() {
  const state = { lasting: 'old', now: 'old' }
  const executor: ChangeExecutor = {
    apply: async ({ wanted }) => {
      state.now = String(wanted)
    },
    makePermanent: async ({ wanted }) => {
      state.lasting = String(wanted)
      state.now = String(wanted)
    },
    revert: async () => {
      state.now = state.lasting
    },
  }
  return { state, executor }
}

async function service(
  executor: ChangeExecutor,
  { bootId = 'boot-1', retryMs = 5, now = () => performance.now(), suspendFailover = async () => () => {} } = {},
) {
  const log = pino({ level: 'silent' })
  const core = {
    store,
    hostStore: store,
    log,
    workers: testWorkers(log),
    hostId: HOST,
    events: { resource: () => {} },
    tasks: { start: async ({ title }: { title: string }) => void reported.push(title) },
  } as unknown as Core
  const executors = {
    'management-network': executor,
    certificate: executor,
    'host-name': executor,
    firewall: executor,
    'host-networks': executor,
    'interface-tuning': executor,
    kernel: executor,
  }
  const changes = createChangeService(core, {
    bootId,
    hostIds: () => [HOST],
    executors,
    graceMs: 1,
    retryMs,
    now,
    suspendFailover,
  })
  open.push(changes)
  await changes.start()
  return changes
}

const wanting = (changes: Partial<NewChange> = {}): NewChange => ({
  hostId: HOST,
  kind: 'management-network',
  title: 'a change',
  confirmWithinSeconds: 60,
  addresses: [],
  wanted: 'new',
  ...changes,
})
const until = (changes: ChangeService, id: string, status: ChangeStatus) =>
  vi.waitFor(() => expect(changes.get(id).status).toBe(status), { timeout: 30_000, interval: 5 })
const codeOf = (run: () => unknown) =>
  Promise.resolve()
    .then(run)
    .then(
      () => 'nothing thrown',
      (error: { code?: string }) => error.code,
    )

describe('a pending change', () => {
  it('is recorded first, then applied, and made permanent when it is confirmed from a new connection', async () => {
    const { state, executor } = machine()
    const recorded: unknown[] = []
    const changes = await service({
      ...executor,
      apply: async change => {
        recorded.push((await store.list('/')).entries.length)
        await executor.apply(change)
      },
    })
    const { id } = await changes.propose(wanting(), ADMIN)
    await until(changes, id, 'waiting')
    expect(recorded).toEqual([1])
    expect(state).toEqual({ lasting: 'old', now: 'new' })
    expect(changes.get(id).remainingSeconds).toBeGreaterThan(50)
    expect(await codeOf(() => changes.confirm(id, 0))).toBe('new_connection_required')
    expect(await codeOf(() => changes.confirm(id, undefined))).toBe('new_connection_required')
    expect((await changes.confirm(id, performance.now() + 1)).status).toBe('confirmed')
    expect(state).toEqual({ lasting: 'new', now: 'new' })
    expect(await codeOf(() => changes.revert(id, ADMIN))).toBe('illegal_state')
  })

  it('that can cut the host off is applied only while failover is suspended, and its revert is reported', async () => {
    const { state, executor } = machine()
    const steps: string[] = []
    const suspendFailover = vi.fn(async () => {
      steps.push(`suspend ${state.now}`)
      return () => void steps.push(`resume ${state.now}`)
    })
    const changes = await service(executor, { suspendFailover })
    await until(changes, (await changes.propose(wanting({ confirmWithinSeconds: 1 }), ADMIN)).id, 'reverted')
    expect(steps).toEqual(['suspend old', 'resume old'])
    expect(reported.at(-1)).toBe('Revert "a change", because it was not confirmed in time')

    suspendFailover.mockRejectedValue(new Error('no response'))
    const apply = vi.spyOn(executor, 'apply')
    await until(changes, (await changes.propose(wanting(), ADMIN)).id, 'reverted')
    expect(apply).not.toHaveBeenCalled()
  })

  it('cannot be confirmed through another host by a client that it locks out', async () => {
    const whyLockedOut = (_: unknown, address: string) => (address === '192.0.2.1' ? undefined : 'Locked out.')
    const changes = await service({ ...machine().executor, whyLockedOut })
    const { id } = await changes.propose(wanting({ kind: 'firewall' }), ADMIN)
    await until(changes, id, 'waiting')
    await expect(changes.confirm(id, performance.now() + 1, '198.51.100.1')).rejects.toThrow('Locked out.')
    expect((await changes.confirm(id, performance.now() + 1, '192.0.2.1')).status).toBe('confirmed')
  })

  it('is reverted automatically when it is not confirmed', async () => {
    const { state, executor } = machine()
    const changes = await service(executor)
    const { id } = await changes.propose(wanting({ confirmWithinSeconds: 1 }), ADMIN)
    await until(changes, id, 'reverted')
    expect(state).toEqual({ lasting: 'old', now: 'old' })
    expect(changes.get(id)).toMatchObject({ reason: 'it was not confirmed in time', endedAt: expect.any(String) })
    expect(await codeOf(() => changes.confirm(id, performance.now() + 1))).toBe('illegal_state')
  })

  it('is reverted when it cannot be applied, with the reason', async () => {
    const { state, executor } = machine()
    const apply = async () => {
      state.now = 'half'
      throw new Error('the switch says no')
    }
    const changes = await service({ ...executor, apply })
    const { id } = await changes.propose(wanting(), ADMIN)
    await until(changes, id, 'reverted')
    expect(changes.get(id).reason).toContain('the switch says no')
    expect(state.now).toBe('old')
  })

  it('is reverted repeatedly until that succeeds', async () => {
    const { state, executor } = machine()
    let failures = 3
    const revert: ChangeExecutor['revert'] = async change => {
      failures -= 1
      if (failures > 0) throw new Error('busy')
      await executor.revert(change)
    }
    const changes = await service({ ...executor, revert })
    const { id } = await changes.propose(wanting(), ADMIN)
    await until(changes, id, 'waiting')
    expect((await changes.revert(id, ADMIN)).status).toBe('reverting')
    await until(changes, id, 'reverted')
    expect(state.now).toBe('old')
    expect(changes.get(id).reason).toBe('admin reverted it')
  })

  it('is reverted only once, even if that cannot be recorded for long', async () => {
    const { state, executor } = machine()
    let reverts = 0
    const revert: ChangeExecutor['revert'] = async change => {
      reverts += 1
      await executor.revert(change)
    }
    const changes = await service({ ...executor, revert })
    const { id } = await changes.propose(wanting(), ADMIN)
    await until(changes, id, 'waiting')
    const commit = vi.spyOn(store, 'commit').mockRejectedValue(new Error('the disk is full'))
    await changes.revert(id, ADMIN)
    await vi.waitFor(() => expect(commit.mock.calls.length).toBeGreaterThan(4), { timeout: 30_000, interval: 5 })
    expect([state.now, changes.get(id).status]).toEqual(['old', 'reverting'])
    commit.mockRestore()
    await until(changes, id, 'reverted')
    expect(reverts).toBe(1)
  })

  it('is reverted when it was confirmed but cannot be stored', async () => {
    const { state, executor } = machine()
    const keep = async () => {
      throw new Error('no space left')
    }
    const changes = await service({ ...executor, makePermanent: keep })
    const { id } = await changes.propose(wanting(), ADMIN)
    await until(changes, id, 'waiting')
    expect(await codeOf(() => changes.confirm(id, performance.now() + 1))).toBe('unavailable')
    await until(changes, id, 'reverted')
    expect(state).toEqual({ lasting: 'old', now: 'old' })
  })

  it('is the only one of its host until it is complete', async () => {
    const { executor } = machine()
    const changes = await service(executor)
    const { id } = await changes.propose(wanting(), ADMIN)
    expect(await codeOf(() => changes.propose(wanting(), ADMIN))).toBe('illegal_state')
    await until(changes, id, 'waiting')
    expect(await codeOf(() => changes.requireNone(HOST))).toBe('illegal_state')
    await changes.revert(id, ADMIN)
    await until(changes, id, 'reverted')
    expect((await changes.propose(wanting(), ADMIN)).status).toBe('applying')
  })

  it('is not extended by changing the clock', async () => {
    const { executor } = machine()
    let clock = 1_000
    const changes = await service(executor, { now: () => clock })
    const { id } = await changes.propose(wanting(), ADMIN)
    await until(changes, id, 'waiting')
    clock += 20_000
    expect(changes.get(id).remainingSeconds).toBe(40)
  })
})

describe('after a restart', () => {
  /** The service ends as by kill -9: nothing is closed, and pending operations never complete. */
  const half = async (change: Partial<ChangeExecutor> = {}, status: ChangeStatus = 'waiting') => {
    const { state, executor } = machine()
    const changes = await service({ ...executor, ...change })
    const { id } = await changes.propose(wanting(), ADMIN)
    await until(changes, id, status)
    return { state, executor, id, changes }
  }

  it('of the service, unconfirmed changes are reverted before the start is complete', async () => {
    const { state, executor, id } = await half()
    // The start waits this long for the revert.
    const again = await service(executor, { retryMs: 60_000 })
    expect(state.now).toBe('old')
    expect(again.get(id)).toMatchObject({
      status: 'reverted',
      reason: 'the service was restarted before the change was confirmed',
    })
  })

  it('of the host, the change says so', async () => {
    const { executor, id } = await half()
    const again = await service(executor, { bootId: 'boot-2' })
    expect(again.get(id).reason).toBe('the host was restarted before the change was confirmed')
  })

  it('confirmed changes are kept, although the service was killed before they were stored', async () => {
    const never = () => new Promise<void>(() => {})
    const { state, executor, id, changes } = await half({ makePermanent: never })
    void changes.confirm(id, performance.now() + 1)
    await until(changes, id, 'confirming')
    const again = await service(executor)
    expect(again.get(id).status).toBe('confirmed')
    expect(state).toEqual({ lasting: 'new', now: 'new' })
  })
})
