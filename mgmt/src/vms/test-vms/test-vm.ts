import { repeatEvery } from '../../core/lib/repeat.ts'
import { together } from '../../core/lib/together.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { withResult } from '../../core/tasks/with-result.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import type { BootTestResult } from '../backup/backup.port.ts'
import type { Contents } from '../backup/contents.rules.ts'
import { createInTask, type NewVm } from '../backup/restore/new-vm.ts'
import { unpackFirmware } from '../context/firmware.ts'
import { disksOf } from '../context/vm.disks.ts'
import { startVm } from '../power/start.ts'
import { checkStart } from '../power/start-check.ts'
import type { VmSpec } from '../vm.driver.ts'
import type { StoredVm } from '../vm.store.ts'
import type { TestNetworks } from './networks.ts'
import { hasHalted, watchBoot } from './watch.ts'

const PROGRESS_MS = 1_000

/** With a `socket`, the volumes are empty, and become overlays of its exports. */
type Boot = (disks: VmConfig['disks'], socket?: string) => Promise<BootTestResult>

export interface TestVm extends Pick<Contents, 'hasAgent' | 'excludedDisks'> {
  /** Its record has only the adapters that are on a network for tests. */
  plan: NewVm
  task: Parameters<typeof createInTask>[2]
  /**
   * All its adapters. Those that the record lacks are put on temporary bridges, which tests with the same `key` share.
   * They are only in the definition, so nothing can connect them to their real networks.
   */
  network?: { nics: VmConfig['nics']; key: string; bridges: TestNetworks } | undefined
  /** Creates volumes that the VM owns, and calls `boot` with their disks. */
  withDisks(vm: StoredVm, task: TaskContext, boot: Boot): Promise<BootTestResult>
  /** The result is reported after this time, or as soon as a guest agent responds. */
  bootSeconds: number
  /** Leaves the VM to the user after its result, until `seconds` after its start, or until `end`. */
  keep?: { seconds: number; end: AbortSignal }
  takesScreenshots: boolean
  onStarted?(vmId: string): void
  onResult?(result: BootTestResult): Promise<unknown>
}

async function isolatedSpec({ tools }: BackupContext, vm: StoredVm, { network }: TestVm): Promise<VmSpec> {
  if (network === undefined) return await tools.specOf(vm)
  const spec = await tools.specOf({ ...vm, config: { ...vm.config, nics: network.nics } })
  const nics = spec.nics.map(async (nic, at) => {
    if (vm.config.nics.some(({ id }) => id === nic.id)) return nic
    const { isFiltered: _, mtu: _mtu, ...plain } = nic
    return { ...plain, ...(await network.bridges.attach(network.key, vm.id, network.nics[at]?.networkId ?? '')) }
  })
  return { ...spec, nics: await together(nics) }
}

function explain({ status, message }: Pick<BootTestResult, 'status' | 'message'>, test: TestVm): string {
  const sentences = [message]
  if (status === 'unconfirmed' && test.takesScreenshots && !test.keep?.end.aborted)
    sentences.push('It has no guest agent, so check the screenshot.')
  // A guest may fail to boot without them.
  if (test.excludedDisks?.length)
    sentences.push(
      `It was started without its excluded disks: ${test.excludedDisks.map(({ name }) => name).join(', ')}.`,
    )
  return sentences.join(' ')
}

async function observe(context: BackupContext, id: string, test: TestVm, task: TaskContext): Promise<BootTestResult> {
  const { driver, observer } = context
  const { hasAgent, keep, takesScreenshots } = test
  const seconds = keep?.seconds ?? test.bootSeconds
  const began = performance.now()
  const elapsed = () => Math.min(seconds, Math.round((performance.now() - began) / 1000))
  using _progress = repeatEvery(PROGRESS_MS, () => task.progress(elapsed(), seconds))
  const limit = Math.min(test.bootSeconds, seconds)
  const outcome = await watchBoot(context, id, { hasAgent, limit, end: keep?.end }, task.signal)
  const message = explain(outcome, test)
  task.log(message)
  const report = async () => {
    const result = {
      ...outcome,
      message,
      screenshot: takesScreenshots ? await driver.screenshot(id).catch(() => null) : null,
    }
    await test.onResult?.(result)
    return result
  }
  const result = await report()
  if (keep === undefined || keep.end.aborted) return result
  await observer
    .until(id, hasHalted, 1000 * (seconds - elapsed()), AbortSignal.any([task.signal, keep.end]))
    .catch(() => task.signal.throwIfAborted())
  // A slow guest has only now reached its login screen.
  return takesScreenshots && !hasHalted(observer.get(id)) ? await report() : result
}

const bootOf =
  (context: BackupContext, test: TestVm, task: TaskContext): Boot =>
  async (disks, socket) => {
    const { driver, records, tools } = context
    const { record, layout, firmware } = test.plan
    const vm = await records.update(record.id, ({ config }) => ({ config: { ...config, disks } }))
    const spec = { ...(await isolatedSpec(context, vm, test)), layout }
    await driver.define(spec, { isNew: true })
    await unpackFirmware({ driver, layers: tools.storage.layers }, vm.id, firmware)
    if (socket !== undefined) await driver.backups.link(await disksOf(context, vm), socket)
    task.log(`Starting the temporary VM ${vm.name} ${test.network ? 'in test networks' : 'without network adapters'}`)
    try {
      await startVm(context, vm.id, { reason: 'test', from: { socket }, isDefined: true, spec })
      test.onStarted?.(vm.id)
      return await observe(context, vm.id, test, task)
    } finally {
      // Before an export ends, or QEMU would wait for that to return.
      await driver.act(vm.id, 'stop')
    }
  }

/**
 * Runs a temporary VM in a task, for the test of a backup, a standby VM, a recovery plan or a wave. The VM never becomes
 * `ready`, so it is deleted even after a crash. `result` settles when it is gone.
 */
export async function startTestVm(
  context: BackupContext,
  test: TestVm,
): Promise<{ task: Task; vmId: string; result: Promise<BootTestResult> }> {
  const { core, checks, memory } = context
  const { record } = test.plan
  for (const { mac } of record.config.nics) checks.mac(mac, [])
  const check = () => checkStart(context, record, { reason: 'test' })
  const release = await memory.claim(record, { check, isTest: true })
  const run = (vm: StoredVm, task: TaskContext) =>
    test.withDisks(vm, task, bootOf(context, test, task)).finally(() => {
      release()
      return test.network?.bridges.detach(vm.id)
    })
  try {
    const started = await withResult<BootTestResult>(
      core.tasks,
      async keep => (await createInTask(context, test.plan, test.task, (vm, task) => keep(run(vm, task)))).task,
    )
    return { ...started, vmId: record.id }
  } catch (error) {
    release()
    throw error
  }
}
