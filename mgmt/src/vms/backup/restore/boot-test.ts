import { z } from 'zod'
import { ApiError } from '../../../core/api/errors.ts'
import { newId } from '../../../core/lib/id.ts'
import { formatSize } from '../../../core/lib/size.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import { disksOf } from '../../context/vm.disks.ts'
import type { ObservedVm } from '../../vm.driver.ts'
import type { BackupContext } from '../backup.context.ts'
import type { BackupRef, BootTestResult } from '../backup.port.ts'
import type { Contents } from '../contents.ts'
import { VmRestore } from '../restore.schema.ts'
import { withExport } from './exports.ts'
import { createLinkedVm } from './instant.ts'
import { type NewVm, planNewVm } from './new-vm.ts'

/** How long a guest gets until its agent has to respond, and how long one without an agent runs. */
const SECONDS = { withAgent: 600, withoutAgent: 60 }
const ASK_MS = 1_000
/** For QEMU, the export and the host. */
const SPARE_MIB = 512

/** An unattended test must not make the kernel kill another VM. */
export async function requireMemoryForTest({ driver }: BackupContext, memoryMiB: number): Promise<void> {
  const neededBytes = (memoryMiB + SPARE_MIB) * 1024 ** 2
  if (neededBytes > (await driver.hostMemory()).availableMiB * 1024 ** 2)
    throw new ApiError('illegal_state', `The host needs ${formatSize(neededBytes)} of free memory for this boot test.`)
}

/** A copy without network adapters or CDs. It never becomes `ready`, so it is deleted even after a crash. */
export async function planBootTest(context: BackupContext, contents: Contents): Promise<NewVm> {
  await requireMemoryForTest(context, contents.config.memoryMiB)
  const {
    template: _,
    folderId: _folder,
    customisation: _identity,
    driversImageId: _drivers,
    ...settings
  } = contents.config
  const config = { ...settings, nics: [], tags: [], cdromImageId: null }
  const wanted = VmRestore.parse({
    name: `${contents.name.slice(0, 46)}-boot-test-${newId().slice(-6)}`,
    instant: true,
    identity: 'copy',
  })
  // In the project, it would count against the quota and be charged for.
  return await planNewVm(context, { ...contents, config, projectId: undefined }, wanted, { isMember: false })
}

/** A guest may fail to boot without the disks that its backup lacks. */
export function withExclusions(message: string, excludedDisks: Contents['excludedDisks']): string {
  if (!excludedDisks?.length) return message
  return `${message} It was started without its excluded disks: ${excludedDisks.map(({ name }) => name).join(', ')}.`
}

export const hasHalted = (vm: ObservedVm | undefined) => vm?.power !== 'running'

export async function watchBoot(
  { agentOf, observer }: BackupContext,
  vmId: string,
  { hasAgent, limit }: { hasAgent: boolean; limit: number },
  task: TaskContext,
): Promise<Omit<BootTestResult, 'screenshot'>> {
  const began = performance.now()
  const seconds = () => Math.round((performance.now() - began) / 1000)
  const ended = (status: BootTestResult['status'], message: string) => ({ status, message, seconds: seconds() })
  const responds = () =>
    agentOf(vmId)('guest-ping', z.unknown()).then(
      () => true,
      () => false,
    )
  await observer.refresh(vmId)
  while (seconds() < limit) {
    task.signal.throwIfAborted()
    task.progress(seconds(), limit)
    if (await responds()) return ended('passed', `The guest agent responded after ${seconds()} s.`)
    if (await observer.until(vmId, hasHalted, ASK_MS, task.signal))
      return ended('failed', observer.get(vmId)?.problem ?? 'The VM stopped while it was booting.')
  }
  return hasAgent
    ? ended('failed', `The guest agent did not respond within ${limit} s.`)
    : ended('unconfirmed', `The VM ran for ${limit} s. It has no guest agent, so check the screenshot.`)
}

interface BootTest extends Pick<Contents, 'hasAgent' | 'excludedDisks'> {
  backup: BackupRef
  timeoutSeconds: number | undefined
}

export async function runBootTest(
  context: BackupContext,
  plan: NewVm,
  { backup, hasAgent, excludedDisks, timeoutSeconds }: BootTest,
  task: TaskContext,
): Promise<BootTestResult> {
  const { driver, tools } = context
  const limit = timeoutSeconds ?? (hasAgent ? SECONDS.withAgent : SECONDS.withoutAgent)
  return await withExport(context, plan.record.id, backup, task, async socket => {
    const vm = await createLinkedVm(context, plan, socket, task)
    await tools.prepareCpu(vm)
    task.log('Starting a temporary VM from the backup, without network adapters')
    try {
      await driver.backups.startLinked(vm.id, await disksOf(context, vm), socket)
      const outcome = await watchBoot(context, vm.id, { hasAgent, limit }, task)
      const message = withExclusions(outcome.message, excludedDisks)
      task.log(message)
      return { ...outcome, message, screenshot: await driver.screenshot(vm.id).catch(() => null) }
    } finally {
      // Before its export ends, or QEMU would wait for that to return.
      await driver.act(vm.id, 'stop')
    }
  })
}
