import { ApiError } from '../../core/api/errors.ts'
import type { Resource } from '../../core/kinds/declarations.ts'
import type { ResourceService } from '../../core/kinds/resource.service.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { kindRestorer } from '../../core/restore/kind-restorer.ts'
import { entriesOf, missing, planEach, present } from '../../core/restore/report.rules.ts'
import type { Restorer } from '../../core/restore/restorer.ts'
import { NvmeSubsystem, type NvmeSubsystemConfig } from './nvme.schema.ts'
import type { NvmeService } from './nvme.service.ts'

type Subsystems = ResourceService<NvmeSubsystemConfig, Resource<NvmeSubsystemConfig>, NvmeSubsystem>

const SavedSubsystem = NvmeSubsystem.pick({ id: true, name: true, config: true })
const CONNECT_MS = 60_000

/** Restores a subsystem only if this host can connect to it, so that a restore which failed can be repeated. */
export function nvmeRestorer(subsystems: Subsystems, service: Pick<NvmeService, 'get'>): Restorer {
  const { kind, store } = subsystems
  const whyNotConnected = async (hostId: string, id: string, signal: AbortSignal) => {
    const outcome = async () =>
      (await service.get(hostId)).subsystems.find(each => each.id === id && each.status !== 'connecting')
    const connection = await pollUntil(outcome, { everyMs: 250, forMs: CONNECT_MS, signal })
    if (connection?.status === 'connected' || connection?.status === 'degraded') return undefined
    return connection?.problem ?? 'The subsystem is not responding.'
  }
  return {
    ...kindRestorer(subsystems, { after: ['host-networks'] }),
    async plan({ report, host }) {
      const entries = entriesOf(report, kind.name)
      if (entries.length === 0) return []
      const existing = await store.list()
      const { hostNqn } = await service.get(host.id)
      return planEach({ entries, schema: SavedSubsystem, existing }, saved => {
        const renamed = existing.find(({ config }) => config.nqn === saved.config.nqn)
        if (renamed !== undefined) return present(saved, renamed.id)
        return missing(saved, {
          notes: [`The subsystem must allow the host NQN ${hostNqn}.`],
          async create({ signal }) {
            await store.create(saved)
            const problem = await whyNotConnected(host.id, saved.id, signal)
            if (problem === undefined) return undefined
            await store.delete(saved.id)
            throw new ApiError('unavailable', problem)
          },
        })
      })
    },
  }
}
