import { ApiError } from '../../core/api/errors.ts'
import { retry } from '../../core/lib/retry.ts'
import { assertOwn } from '../../core/store/own.ts'
import { type BackupContext, messageOf } from '../backup/backup.context.ts'
import { pullDisks } from '../backup/restore/instant.ts'
import { disksOf } from '../context/vm.disks.ts'
import { startVm } from '../power/start.ts'
import { isOff } from '../power/vm.power.ts'
import type { IncomingDriver } from './incoming.driver.ts'
import type { IncomingVmPort } from './incoming.port.ts'

/** Like the instant start of a backup, but this service is the NBD server. QEMU waits for it while it restarts. */
export function createStreams(context: BackupContext, host: IncomingDriver): IncomingVmPort['stream'] {
  const { core, observer, records } = context

  return async (vmId, sources, { starts, onStarted }, task) => {
    const vm = context.require(vmId)
    assertOwn(core, vm)
    const exports = (await disksOf(context, vm)).map(({ name }, index) => {
      const source = sources[index]
      if (source === undefined) throw new ApiError('illegal_state', `Disk ${index + 1} of ${vm.name} has no source.`)
      return [name, source] as const
    })
    await using _server = await host.serve(vmId, new Map(exports))
    if (starts && isOff(await observer.refresh(vmId))) {
      const start = () => startVm(context, vmId, { reason: 'user', from: { socket: host.socketOf(vmId) } })
      await core.tasks.whenFree(vmId, task.signal, () =>
        context.edit(vmId, ['background'], 'it is being started', start),
      )
      await observer.refresh(vmId)
    }
    await onStarted()

    // The guest has written to its disks, so this does not give up.
    let reason = ''
    await retry(() => pullDisks(context, vm, task), {
      everyMs: 1_000,
      maxEveryMs: 30_000,
      signal: task.signal,
      when(error) {
        if (task.signal.aborted || context.own(vmId) === undefined) return false
        if (messageOf(error) !== reason) task.log(`The copy was interrupted, and will continue. ${messageOf(error)}`)
        reason = messageOf(error)
        return true
      },
    })
    await records.update(vmId, ({ config: { restartElsewhere: _, ...config } }) => ({ config }))
  }
}
