import { newId } from '../../core/lib/id.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import { onOverlays } from '../backup/restore/volumes.ts'
import { configFor, presetBootEntries } from '../import/vm.import.ts'
import type { TestNetworks } from '../test-vms/networks.ts'
import { startTestVm } from '../test-vms/test-vm.ts'
import { disksOn } from './config.ts'
import type { IncomingVmPort } from './incoming.port.ts'

export function createTestStarts(context: BackupContext, bridges: TestNetworks): IncomingVmPort['test'] {
  return async (copy, { networkKey, bootSeconds, seconds, end, requestor, onCreated, onResult }) => {
    const id = newId()
    const { nics, ...settings } = await configFor(context, copy.plan)
    const name = `${copy.plan.name.slice(0, 51)}-test-${id.slice(-6)}`
    const { resourcePoolId } = copy
    const config = { ...settings, ...(resourcePoolId && { resourcePoolId }), nics: [], tags: [] }
    const record = { id, name, hostId: context.core.hostId, config }
    const { result } = await startTestVm(context, {
      plan: { record, isCopy: true, formerNicIds: [], disks: [], layout: undefined, firmware: {}, notes: [] },
      task: { kind: 'vm.boot-test', title: `Test the copy of ${copy.plan.name}`, by: { name: requestor } },
      network: { nics, key: networkKey, bridges },
      hasAgent: false,
      bootSeconds,
      keep: { seconds, end },
      takesScreenshots: true,
      onResult,
      async withDisks(vm, task, boot) {
        onCreated(id)
        await presetBootEntries(context, vm)
        return await boot(await onOverlays(context, vm, disksOn(copy), task))
      },
    })
    await result
  }
}
