import { ApiError } from '../../../core/api/errors.ts'
import { newId } from '../../../core/lib/id.ts'
import { createSimType, type SimTypeOptions } from '../pool.type.sim.ts'
import type { PoolType } from '../pool.types.ts'
import { exportName, type NfsSource } from './source.schema.ts'

const GIB = 1024 ** 3
const TIB = 1024 * GIB

/** Where an export is kept, as if all servers were addresses of one. */
export const simExportDirectory = ({ path = '' }: Pick<NfsSource, 'path'>): string =>
  `export${path.replace(/[^A-Za-z0-9.-]+/g, '_')}`

/**
 * Servers that respond, unless `error` is in their name, or `not-` with the name of this host; they export every directory
 * without `private` in its path. Those with `former` have a volume from before.
 */
export function createSimNfsType(
  hostName: string,
  options: Pick<SimTypeOptions<NfsSource>, 'root' | 'stepMs' | 'nameOf'>,
): PoolType<NfsSource> {
  const reach = async (source: NfsSource) => {
    if (source.server.includes('error') || source.server.includes(`not-${hostName}.`)) {
      throw new ApiError('unavailable', `${source.server} is not responding. Check the network and the server.`)
    }
    if (source.path?.includes('private')) {
      throw new ApiError('unavailable', `${exportName(source)} is not exported to this host.`)
    }
  }
  const placeOf = simExportDirectory
  const common = { ...options, shared: true, capacityBytes: () => 4 * TIB, check: reach, reach, placeOf }
  const type = createSimType<NfsSource>(common)
  return {
    ...type,
    isCurrent: () => Promise.resolve(true),
    async changeAddress({ name }, { current, wanted }) {
      await reach(wanted)
      if (placeOf(current) !== placeOf(wanted))
        throw new ApiError('illegal_state', `${exportName(wanted)} is not the directory of "${name}".`)
    },
    async create(pool, source, task) {
      await type.create(pool, source, task)
      if (source.path?.includes('former')) await type.open(pool, source).createVolume(newId(), GIB, task.signal)
    },
  }
}
