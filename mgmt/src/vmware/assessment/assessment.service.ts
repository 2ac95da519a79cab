import { setImmediate } from 'node:timers/promises'
import type { ClusterLoadPort } from '../../cluster/placement/placement.port.ts'
import { paginate } from '../../core/api/page.ts'
import type { InventoryVm } from '../inventory.schema.ts'
import type { MappingService } from '../mapping/mapping.service.ts'
import { localVms } from '../mapping/vm.rules.ts'
import type { SourcePort } from '../sources/source.port.ts'
import type { AssessedVm, VmwareAssessmentQuery } from './assessment.schema.ts'
import { readCapacity } from './capacity.ts'
import { summarise } from './summary.rules.ts'
import { vmAssessor } from './vm.rules.ts'

/** Other requests are served between two batches. */
const BATCH = 50
/** Each VM has about 2 KB of text, and a response is serialised in one piece. */
const MAX_PAGE = 250

export type AssessmentService = ReturnType<typeof createAssessmentService>

export function createAssessmentService(
  sources: SourcePort,
  mappings: Pick<MappingService, 'stored'>,
  ports: { readonly placement: ClusterLoadPort },
) {
  const open = async (sourceId: string, refresh = false) => {
    const { inventory, readAt } = await sources.inventory(sourceId, { refresh })
    // The temporary VM of a test has the UUID of its source, which has not been imported for that.
    const local = localVms((await ports.placement.allVms()).filter(({ state }) => state.phase !== 'creating'))
    const assessOne = vmAssessor(inventory, { mapping: await mappings.stored(sourceId), local })
    const assess = async (vms: readonly InventoryVm[]) => {
      const assessed: AssessedVm[] = []
      while (assessed.length < vms.length) {
        await setImmediate()
        assessed.push(...vms.slice(assessed.length, assessed.length + BATCH).map(assessOne))
      }
      return assessed
    }
    return { inventory, readAt, assess }
  }
  const capacity = () => readCapacity(ports.placement)

  return {
    capacity,

    async summary(sourceId: string, { refresh, ...assumptions }: VmwareAssessmentQuery) {
      const { inventory, readAt, assess } = await open(sourceId, refresh === 'true')
      return summarise({ ...inventory, readAt, vms: await assess(inventory.vms) }, await capacity(), assumptions)
    },

    async vms(sourceId: string, query: Parameters<typeof paginate>[1]) {
      const { inventory, assess } = await open(sourceId)
      const page = paginate(inventory.vms, { ...query, limit: Math.min(query.limit, MAX_PAGE) }, ({ ref }) => ref)
      return { ...page, items: await assess(page.items) }
    },
  }
}
