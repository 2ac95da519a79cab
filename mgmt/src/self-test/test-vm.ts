import { ApiError } from '../core/api/errors.ts'
import type { Core } from '../core/api/ports.ts'
import { readKind } from '../core/kinds/kind-reader.ts'
import { newId } from '../core/lib/id.ts'
import { type PeerRequest, runOnPeer } from '../core/tasks/run-on-peer.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import type { TaskContext } from '../core/tasks/task-engine.ts'
import { whenUnlocked } from '../core/tasks/when-unlocked.ts'
import type { Host } from '../host/overview/host.schema.ts'
import { vmKind } from '../model/vms/vm.kind.ts'
import { VmCreate } from '../model/vms/vm.schema.ts'
import { GUESTS } from '../vms/hardware/guest-os.rules.ts'
import type { GuestRequest, SelfTestDriver } from './self-test.driver.ts'
import type { SelfTestFiles } from './self-test.files.ts'
import type { SelfTestPorts } from './self-test.port.ts'

export const BY_SELF_TEST = { name: 'self-test' }
export const MEMORY_MIB = 384
/** How many times longer everything may take. The guests of an emulated host are emulated twice. */
const SLOWDOWN = { hardware: 1, none: 8, emulated: 16 }
const BOOT_MS = 120_000
const RESPONSE_MS = 30_000

export interface SelfTestContext {
  core: Core
  ports: SelfTestPorts
  driver: SelfTestDriver
  files: SelfTestFiles
}

/** One run of the self-test. */
export interface Run extends SelfTestContext {
  host: Host
  networkId: string
  task: Pick<TaskContext, 'signal' | 'log'>
}

export interface TestVm {
  id: string
  ask(request: GuestRequest): Promise<string>
}

/** A time limit that suits the speed of the host. */
export const scaled = ({ host }: Run, ms: number): number => ms * SLOWDOWN[host.state.virtualisation]

/** Runs a task of a test VM to its end, and throws its error. A backup job, for example, may have locked the VM. */
export async function complete({ core, task }: Pick<Run, 'core' | 'task'>, start: () => Promise<Task>): Promise<void> {
  task.signal.throwIfAborted()
  const { id, title } = await whenUnlocked('the test VM', task, start)
  const { status, error } = await core.tasks.wait(id, task.signal)
  if (status !== 'succeeded') throw new Error(error?.message ?? `The task "${title}" was cancelled.`)
}

/** Deletes the test VM of a host with its disks, wherever a migration has left it. Does nothing without one. */
export async function deleteTestVm(
  { core, ports, files }: SelfTestContext,
  hostId: string,
  signal: AbortSignal,
): Promise<void> {
  const note = await files.testVm(hostId).read()
  if (note === undefined) return
  const task = { signal, log() {} }
  const records = readKind(core.store, vmKind)
  const id = note.id ?? (await records.list()).find(({ name }) => name === note.name)?.id
  const holder = id === undefined ? undefined : core.tasks.holder(id)
  if (holder) await core.tasks.wait(holder.id, signal)
  const vm = id === undefined ? undefined : await records.get(id)
  if (vm !== undefined) {
    const path = `/api/v1/vms/${vm.id}`
    const step = (here: () => Promise<Task>, elsewhere: PeerRequest) =>
      core.owns(vm)
        ? complete({ core, task }, here)
        : whenUnlocked(vm.name, task, () => runOnPeer(ports.peers, vm.hostId, elsewhere, task))
    await step(() => ports.vms.power(vm.id, 'stop', BY_SELF_TEST), {
      method: 'POST',
      path: `${path}/actions/stop`,
    }).catch(error => {
      const isOff = error instanceof ApiError && error.code === 'illegal_state'
      if (!isOff) throw error
    })
    await step(() => ports.vms.remove(vm.id, true, BY_SELF_TEST, { isFinal: true }), {
      method: 'DELETE',
      path,
      headers: { 'if-match': '*' },
    })
  }
  await files.testVm(hostId).delete()
}

/** Replaces the previous test VM with one that has the defaults of its guest OS, and waits until its guest has booted. */
export async function bootTestVm(run: Run, settings: Partial<VmCreate>): Promise<TestVm> {
  const { ports, driver, files, host, networkId } = run
  const { signal } = run.task
  await deleteTestVm(run, host.id, signal)
  const { diskBus, nicModel } = GUESTS[settings.guestType ?? 'linux']
  const name = `self-test-${newId().slice(-8)}`
  const wanted = VmCreate.parse({
    name,
    description: 'A temporary VM. The self-test deletes it with all its disks.',
    hostId: host.id,
    cpus: 1,
    memoryMiB: MEMORY_MIB,
    restartElsewhere: false,
    disks: [{ sizeGiB: 1, bus: diskBus }],
    nics: [{ networkId, model: nicModel }],
    ...settings,
  })
  await files.testVm(host.id).write({ name })
  const { task: creation, vmId: id } = await ports.vms.create(wanted, BY_SELF_TEST)
  await files.testVm(host.id).write({ name, id })
  await complete(run, async () => creation)
  for (const { volumeId } of ports.vms.get(id).vm.config.disks)
    await driver.installGuest(await ports.storage.volumeForVm(volumeId), signal)
  await complete(run, () => ports.vms.power(id, 'start', BY_SELF_TEST))

  /** When KVM or the storage has stopped a guest, the hypervisor knows more than that it is silent. */
  const explain = (cause: unknown): never => {
    const { problem } = ports.vms.get(id).vm.state
    throw problem === null ? cause : new Error(problem, { cause })
  }
  await driver.untilBooted(id, { signal, timeoutMs: scaled(run, BOOT_MS) }).catch(explain)
  return { id, ask: request => driver.ask(id, request, { signal, timeoutMs: scaled(run, RESPONSE_MS) }).catch(explain) }
}
