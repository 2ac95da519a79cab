import type { Session, Vm } from '../../../../mgmt/api-types.ts'
import { ApiFailure, toFailure } from '../../api/errors.ts'
import { queries } from '../../api/queries.ts'
import { queryClient } from '../../api/query-client.ts'
import { confirm } from '../../stores/confirm.ts'
import type { MemoryQuery } from './memory-question.ts'
import { vmApi } from './vm-api.ts'

const CORRUPTS = 'If two hosts write to a disk, its data is corrupted.'

/** Starts a VM. If another host may be using its disks, an administrator can confirm that none does. */
export async function startOrAsk(vm: Vm, query: MemoryQuery): Promise<unknown> {
  try {
    return await vmApi.start(vm.id, query)
  } catch (error) {
    const { message, details } = toFailure(error)
    const takeFrom = typeof details?.takeFrom === 'string' ? details.takeFrom : undefined
    const session = queryClient.getQueryData<Session>(queries.session().queryKey)
    if (!(takeFrom || details?.confirmNotRunning) || !session?.permissions.includes('settings:write')) throw error
    const isConfirmed = await confirm({
      title: takeFrom ? `Take the disks of ${vm.name} from ${takeFrom}?` : `Is ${vm.name} off on all other hosts?`,
      message: `${message} ${CORRUPTS}`,
      action: 'Start anyway',
      typeName: takeFrom ?? vm.name,
      danger: true,
    })
    if (!isConfirmed) throw new ApiFailure(409, { code: 'declined', message: 'Cancelled. Nothing was changed.' })
    return await vmApi.start(vm.id, { ...query, ...(takeFrom ? { takeFrom } : { confirmNotRunning: true }) })
  }
}
