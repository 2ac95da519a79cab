import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { serialOf } from '../devices/serial.rules.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { AgentInfo, printable } from './agent.parse.ts'
import type { Ask } from './agent.ts'
import { EXTEND_SCRIPT, UNTOUCHED } from './extend.rules.ts'
import { GUEST_LIMITS } from './guest.rules.ts'
import { runInGuest } from './guest.run.ts'

const BY_HAND = 'Extend the partition and the file system in the guest.'
const untouched = (reason: string) => new ApiError('illegal_state', `${reason} Nothing was changed. ${BY_HAND}`)

/** Gives the space by which a disk has grown to the file system on it. */
export async function extendFileSystem(
  context: Pick<VmContext, 'task'>,
  ask: Ask,
  vm: StoredVm,
  diskId: string,
  by: Requestor,
): Promise<Task> {
  const disk = vm.config.disks.find(({ id }) => id === diskId)
  if (disk === undefined) throw notFound('disk', diskId)
  const run = async ({ log }: TaskContext) => {
    if (vm.config.guestType === 'windows') throw untouched('Only the file systems of Linux can be extended.')
    await ask('guest-info', AgentInfo).catch(() => {
      throw untouched('The guest agent is not responding.')
    })
    const command = ['/bin/sh', '-c', EXTEND_SCRIPT, 'extend', serialOf(disk)]
    const output = await runInGuest(ask, { command, input: '', timeoutSeconds: GUEST_LIMITS.seconds })
    if (output.exitCode === UNTOUCHED) throw untouched(printable(output.stdout))
    const lastError = printable(output.stderr.trim().split('\n').at(-1) ?? '')
    if (output.exitCode !== 0) throw new ApiError('illegal_state', `The guest reported: ${lastError} ${BY_HAND}`)
    log(printable(output.stdout))
  }
  const title = `Extend a file system of ${vm.name}`
  return await context.task('vm.extend-file-system', title, vm, by, run, { verbs: [], cancellable: false })
}
