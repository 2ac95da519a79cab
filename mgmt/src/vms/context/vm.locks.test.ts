import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { type TestCore, testCore } from '../../testing/core.ts'
import { type Random, randomFrom } from '../../testing/simulation/random.ts'
import { BY, testVms, UNTAGGED_ID } from '../../testing/vms.ts'
import { SnapshotCreate } from '../snapshots/snapshot.schema.ts'
import type { VmDriver, VmSpec } from '../vm.driver.ts'

const SEEDS = 1_000
const CHANGES = ['define', 'adjust', 'act', 'switchDisks', 'mergeDisk', 'restore'] as const

/** Notes who works on the VM. It watches the work itself, and asks the locks nothing. */
function witness({ tasks }: TestCore) {
  const caller = new AsyncLocalStorage<{ name: string }>()
  const working = new Set<{ name: string }>()
  const seen = { names: new Set<string>(), faults: [] as string[], task: 0, edit: 0, reconciliation: 0, refusal: 0 }
  const enter = (holder: { name: string }) => {
    for (const other of working) seen.faults.push(`"${holder.name}" overlaps "${other.name}"`)
    working.add(holder)
  }
  const watch = <T>(kind: 'task' | 'edit' | 'reconciliation', holder: { name: string }, run: () => Promise<T>) => {
    seen[kind] += 1
    seen.names.add(holder.name)
    enter(holder)
    return caller.run(holder, run).finally(() => working.delete(holder))
  }
  const { start, edit, reconcile } = tasks
  tasks.edit = (vm, name, run, admission) => edit(vm, name, () => watch('edit', { name }, run), admission)
  tasks.reconcile = (vm, name, signal, run) => reconcile(vm, name, signal, () => watch('reconciliation', { name }, run))
  tasks.start = (spec, run) =>
    start(spec, task => {
      const holder = { name: spec.title }
      const unlock = () => {
        working.delete(holder)
        task.unlock()
      }
      return watch('task', holder, () =>
        run({ ...task, unlock, relock: () => task.relock().then(() => enter(holder)) }),
      )
    })
  const assertLocked = (call: string) => {
    const holder = caller.getStore()
    if (holder === undefined || !working.has(holder))
      seen.faults.push(`"${holder?.name}" calls ${call} without the lock`)
  }
  return { seen, assertLocked }
}

test(`${SEEDS} seeds of edits, tasks and reconciliations on one VM never overlap, and each refusal names its holder`, async () => {
  const core = testCore()
  const { seen, assertLocked } = witness(core)
  let random: Random = randomFrom(0)
  let defined: VmSpec | undefined
  const dawdle = async () => {
    for (let turns = random.below(4); turns > 0; turns--) await nextTurn()
  }
  const wrapDriver = (driver: VmDriver) => {
    const slow = CHANGES.map(name => [
      name,
      async (...request: unknown[]) => {
        if (name === 'define') defined = request[0] as VmSpec
        await dawdle()
        // A request to the guest changes nothing itself, and the VM is unlocked while the guest reacts.
        if (request[1] !== 'shutdown' && request[1] !== 'reboot') assertLocked(name)
        return await Reflect.apply(driver[name], driver, request)
      },
    ])
    return { ...driver, ...Object.fromEntries(slow) }
  }
  await using t = await testVms({ core, wrapDriver })
  const { service, driver } = t
  const id = await t.make({ start: true, nics: [{ networkId: UNTAGGED_ID }] })
  const update = (change: object) => service.update(id, change, service.get(id).revision)
  const power = (...actions: Parameters<typeof service.power>[1][]) =>
    t.ended(service.power(id, random.pick(actions) ?? 'start', BY))
  const requests = [
    () => update({ description: `note ${random.below(100)}` }),
    // A running VM needs a restart for this, so its next reboot shuts it down and starts it.
    () => update({ firmware: random.pick(['bios', 'uefi']) }),
    () => service.updateNic(id, service.get(id).vm.config.nics[0]?.id ?? '', { connected: random.oneIn(2) }),
    () => power('start'),
    () => power('reboot'),
    () => power('resume', 'pause', 'reset', 'stop', 'shutdown'),
    async () => {
      if (!random.oneIn(10)) return await power('start', 'resume')
      const [snapshot] = (await service.snapshots.list(id)).snapshots
      if (snapshot !== undefined) return await t.ended(service.snapshots.remove(id, snapshot.id, BY))
      return await t.ended(service.snapshots.take(id, SnapshotCreate.parse({ name: 'one' }), BY))
    },
    // Another tool opens the adapter to all VLANs, which causes a reconciliation.
    async () => {
      if (defined) await driver.adjust({ ...defined, nics: defined.nics.map(nic => ({ ...nic, vlan: null })) })
    },
  ]

  for (let seed = 1; seed <= SEEDS; seed++) {
    random = randomFrom(seed)
    const send = async () => {
      // Some arrive at once, and others in the middle of what those have begun.
      for (let pauses = random.below(8); pauses > 0; pauses--) await dawdle()
      await random.pick(requests)?.()
    }
    for (const result of await Promise.allSettled(Array.from({ length: 6 }, send))) {
      if (result.status === 'fulfilled') continue
      expect(result.reason, `seed ${seed}`).toBeInstanceOf(ApiError)
      if (result.reason.code !== 'locked') continue
      seen.refusal += 1
      const isNamed = [...seen.names].some(name => result.reason.message.includes(name))
      if (!isNamed) seen.faults.push(`no holder is named in: ${result.reason.message}`)
    }
    expect(seen.faults, `seed ${seed}`).toEqual([])
  }

  await core.workers.idle()
  expect(seen.faults).toEqual([])
  expect(core.tasks.isLocked(id)).toBe(false)
  for (const kind of ['task', 'edit', 'reconciliation', 'refusal'] as const)
    expect(seen[kind], kind).toBeGreaterThan(SEEDS / 20)
  expect(seen.names).toContain('Reboot web-1')
}, 600_000)
