import { expect } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { together } from '../../core/lib/together.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { randomFrom } from '../simulation/random.ts'
import { BY } from '../vms.ts'
import { entriesOf, undoNewest } from './bin.ts'
import { deleteVm, expectSnapshots, expectTidy, othersOf } from './checks.ts'
import { WalkCluster } from './cluster.ts'
import type { WalkHost } from './host.ts'
import { OPERATIONS, type Operation, type OperationName } from './operations.ts'
import { WalkVm } from './vm.ts'

/** After a failover, the failed host returns. The last two let the operation continue. */
export const INTERRUPTIONS = ['killed service', 'power cut', 'failover', 'evacuation', 'edit'] as const
export type Interruption = (typeof INTERRUPTIONS)[number]

export interface Round {
  /** Operations that come first, without interruptions. */
  history?: readonly OperationName[]
  operation: OperationName
  interruption: Interruption
  /** It comes before this step, counted from 1, or else right after the operation. */
  step: number
}

export const AFTER_THE_END = 1_000

/** Every operation is still possible after these. */
const HISTORY: readonly OperationName[] = [
  'take a snapshot',
  'take a snapshot with memory',
  'save, and revert with memory',
  'revert',
  'migrate live',
  'back up',
]
export const OPERATION_NAMES = Object.keys(OPERATIONS) as OperationName[]

export function randomRound(seed: number): Round {
  const random = randomFrom(seed)
  const pick = <T>(list: readonly T[]) => random.pick(list) ?? expect.fail('the list is empty')
  const history = Array.from({ length: random.below(4) }, () => pick(HISTORY))
  return { history, operation: pick(OPERATION_NAMES), interruption: pick(INTERRUPTIONS), step: 1 + random.below(15) }
}

/** Resolves when the interruption has met the operation. `ended` may take until the operation is over. */
async function interrupt(
  vm: WalkVm,
  host: WalkHost,
  interruption: Interruption,
): Promise<{ ended?: Promise<unknown> }> {
  if (interruption === 'evacuation') {
    const logged = Promise.withResolvers<unknown>()
    const task = { signal: new AbortController().signal, log: logged.resolve, progress() {} }
    const ended = host.running.service.moveRunning(host.id, { requestor: BY }, task)
    await Promise.race([logged.promise, ended])
    return { ended }
  }
  if (interruption === 'edit') {
    const edit = async () => vm.owner && (await vm.update({ description: 'edited' }))
    return { ended: edit().catch(refusal => expect(refusal).toBeInstanceOf(ApiError)) }
  }
  host.kill()
  return {}
}

/** Runs an operation until it is interrupted. Adds the names of the steps that it reaches to `steps`. */
async function runUntil(
  vm: WalkVm,
  host: WalkHost,
  { step, interruption }: Round,
  steps: string[],
  run: () => Promise<unknown>,
) {
  const reached = Promise.withResolvers<void>()
  const met = Promise.withResolvers<void>()
  host.beforeStep = async name => {
    if (steps.push(name) !== step) return
    reached.resolve()
    await met.promise
  }
  // A step may belong to background work, which an evacuation would wait for.
  const running = run().finally(met.resolve)
  await Promise.race([reached.promise, running])
  host.beforeStep = undefined
  await host.renewLease()
  const { ended } = await interrupt(vm, host, interruption).finally(met.resolve)
  // An evacuation may take the VM away before the request has locked it.
  const unlessTooLate = (error: unknown) =>
    error instanceof ApiError && error.message.includes('belongs to another host') ? undefined : Promise.reject(error)
  if (host.isUp) await Promise.all([running.catch(unlessTooLate), ended])
}

/** Compares the snapshots of a VM with those from `before` an operation. One that is new has the content of that time. */
async function noteSnapshots(vm: WalkVm, before: WalkVm['snapshots']) {
  const names = (await vm.listSnapshots()).map(({ name }) => name)
  expect(names, 'snapshots').toEqual(expect.arrayContaining([...vm.snapshots.keys()]))
  for (const name of names) vm.snapshots.set(name, before.get(name) ?? vm.content)
}

async function prepare(vm: WalkVm, operation: Operation) {
  const prepared = await operation.prepare?.(vm)
  await vm.write()
  if (operation.power === 'off') await vm.setPower('off')
  await vm.replicated()
  const after = operation.after ? operation.after(vm, prepared) : vm.content
  const { host, shown } = vm
  await operation.begin?.(vm, prepared)
  // A VM in the recycle bin has neither.
  return {
    ...(vm.owner ? { host: vm.host, shown: vm.shown } : { host, shown }),
    after,
    snapshots: new Map(vm.snapshots),
    run: () => operation.run(vm, prepared),
  }
}

async function play(cluster: WalkCluster, round: Round, steps: string[]) {
  const vm = await WalkVm.create(cluster)
  await vm.take('base', { memory: true })
  for (const name of round.history ?? []) {
    const { run, after, snapshots } = await prepare(vm, OPERATIONS[name])
    await run()
    await cluster.settle()
    await noteSnapshots(vm, snapshots)
    vm.content = await vm.read()
    expect(vm.content, name).toEqual(after)
  }

  const { interruption } = round
  const operation: Operation = OPERATIONS[round.operation]
  const { host, shown, run, after, snapshots } = await prepare(vm, operation)
  const before = vm.content
  await runUntil(vm, host, round, steps, async () => {
    await run()
    if (host.isUp) expect(cluster.tasks().map(({ kind }) => kind)).toEqual(expect.arrayContaining([...operation.kinds]))
  })
  const isComplete = host.isUp || steps.length < round.step
  const losesPower = interruption === 'power cut' || interruption === 'failover'
  const promised = losesPower ? host.lease : []

  if (interruption === 'killed service') await host.restartService()
  if (losesPower) await host.powerOff()
  if (interruption === 'failover') await cluster.takeOver(host)
  const bootAll = async () => {
    for (const each of cluster.hosts) if (!each.isUp) await each.boot()
    await cluster.settle()
  }
  const undoDeletion = async () => {
    const isDeleted = !(await readKind(cluster.store, vmKind).has(vm.id))
    if (isDeleted && entriesOf(cluster).some(({ phase }) => phase === 'ready')) await undoNewest(cluster)
  }
  // After a failover, the other host stands in.
  if (cluster.hosts.some(({ isUp }) => isUp)) await undoDeletion()
  await (vm.owner ? cluster.settle() : bootAll())
  await undoDeletion()
  await cluster.settle()
  for (const id of promised) expect(new WalkVm(cluster, id).shown.state.power, 'a VM in the lease').toBe('running')

  if (vm.owner === undefined) {
    expect(after, 'the VM is gone').toBeUndefined()
    return await expectTidy(cluster)
  }
  const { power, startedAt, highAvailability } = vm.shown.state
  expect(highAvailability?.protected, 'shown as protected').toBe(vm.isOnSharedStorage)
  if (operation.power !== 'off' && operation.power !== 'halts' && (vm.isOnSharedStorage || !losesPower)) {
    expect(power, 'a VM that was running').toBe('running')
    if (operation.power === undefined && !losesPower) expect(startedAt, 'its start').toBe(shown.state.startedAt)
    if (interruption === 'evacuation' && vm.isOnSharedStorage && host.peer.isUp)
      expect(vm.host.name, 'its host after an evacuation').toBe(host.peer.name)
  }
  // A known limit: a disk whose hot plug or removal was interrupted only comes or goes at the next start.
  if (!isComplete && after?.disks.length !== before.disks.length) await vm.setPower('off')
  await vm.setPower('running')
  expect(await vm.read(), 'neither done nor undone').toBeOneOf(isComplete ? [after] : [before, after])
  await noteSnapshots(vm, snapshots)

  // Repairs that come too late destroy what is written from here on.
  await vm.write()
  const { host: owner, shown: written } = vm
  await bootAll()
  await owner.restartService()
  expect(vm.shown.state.startedAt, 'its start after a restart of the service').toBe(written.state.startedAt)
  expect(await vm.read(), 'after a restart of the service').toEqual(vm.content)
  await vm.setPower('off')
  await vm.setPower('running')
  expect(await vm.read(), 'after a stop and a start').toEqual(vm.content)

  for (const other of othersOf(vm)) {
    await other.setPower('running')
    // The UEFI variables of a new VM are only replicated in the next round.
    const cloned = other.host === host ? before : { disks: before.disks }
    if (other.shown.name === 'clone') expect(await other.read(), 'the clone').toMatchObject(cloned)
    await deleteVm(other)
  }
  await cluster.settle()
  await expectTidy(cluster)
  await expectSnapshots(vm)
}

/** Plays a round on a new cluster. Returns how many steps the operation has reached. */
export async function playRound(round: Round): Promise<number> {
  await using cluster = await WalkCluster.start()
  const steps: string[] = []
  try {
    await play(cluster, round, steps)
  } catch (error) {
    const failures = cluster.tasks().flatMap(task => (task.error ? `\n${task.title}: ${task.error.message}` : []))
    if (error instanceof Error)
      error.message += `\nin ${JSON.stringify(round)}, with the steps ${steps.join(' ')}${failures.join('')}`
    throw error
  }
  return steps.length
}

/** Interrupts an operation right after its end, and then before each of its steps. Several interruptions take turns. */
export async function playEveryStep(operation: OperationName, interruptions: readonly Interruption[]): Promise<void> {
  const playAt = (step: number) =>
    playRound({ operation, step, interruption: interruptions[step % interruptions.length] ?? expect.fail() })
  const length = await playAt(AFTER_THE_END)
  const steps = Array.from({ length }, (_, index) => index + 1).values()
  const playOn = async () => {
    for (const step of steps) await playAt(step)
  }
  // A round mostly waits for files.
  await together(Array.from({ length: 3 }, playOn))
}
