import { restartRecord } from '../../cluster/failover/vm-failover.kind.ts'
import type { Core } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { RESTARTS_PER_HOST, recent } from './restart.rules.ts'

/** A VM has started, by whatever means. */
export async function noteStarted({ store }: Pick<Core, 'store'>, vmId: string): Promise<void> {
  const records = openRecords(store, restartRecord)
  const stored = await records.get(vmId)
  if (stored === undefined) return
  const { attempts, state } = stored.value
  if (state === 'abandoned' || recent(attempts, Date.now()).length === 0) await records.delete(vmId, stored.revision)
  else if (state === 'due') await records.put(vmId, { attempts, state: 'started' }, stored.revision)
}

/** A VM does not start on its host, and has to be tried on another one. */
export async function noteRelocation(
  { store }: Pick<Core, 'store'>,
  vm: { id: string; hostId: string },
): Promise<void> {
  const attempts = Array(RESTARTS_PER_HOST).fill({ hostId: vm.hostId, at: new Date().toISOString() })
  await openRecords(store, restartRecord).put(vm.id, { attempts, state: 'due' })
}
