import { openRecords } from '../../core/kinds/record-store.ts'
import { oneByOne } from '../../core/lib/together.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import type { StoredVm } from '../vm.store.ts'
import { type FailoverContext, isUnavailable } from './failover.context.ts'
import type { FirmwareStates } from './firmware-states.ts'
import { hasSharedDisk } from './ownership.ts'

const EVERY_MS = 60_000
const PAUSE_MS = 5_000

/** VMs on shared storage can be recovered without high availability too, and then need their UEFI variables and TPM. */
export async function replicateWithoutFailover(context: FailoverContext, firmware: FirmwareStates): Promise<void> {
  const { core, records, observer, protection } = context
  const { workers, log } = core
  const memberIds = new Set<string>()
  const note = (id: string, member: unknown) => void memberIds[member ? 'add' : 'delete'](id)
  await openRecords(core.store, memberRecord).follow(note, { signal: workers.signal, log })
  const hasState = ({ phase, config }: StoredVm) => phase === 'ready' && (config.firmware === 'uefi' || config.tpm)
  workers.add('firmware-states', {
    title: 'Copying the UEFI variables and TPM state of VMs to the cluster',
    everyMs: EVERY_MS,
    pauseMs: PAUSE_MS,
    on: ['vms'],
    mayHang: true,
    when: () => memberIds.size > 1 && observer.known && protection.activeGeneration() === undefined,
    async run({ again }) {
      const update = async (vm: StoredVm) => {
        if (!(await hasSharedDisk(core.store, vm))) return
        if (core.tasks.isLocked(vm.id) || !(await firmware.update(vm))) again(PAUSE_MS)
      }
      const vms = [...records.all()].filter(vm => core.owns(vm) && hasState(vm))
      // A loss of quorum has an alert of its own.
      await oneByOne(vms, update).catch(error => isUnavailable(error) || Promise.reject(error))
    },
  })
}
