import { z } from 'zod'
import { Id, Name } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { requireValid } from '../../core/http/validation.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { restorerFor, taskSucceeded } from '../../core/restore/kind-restorer.ts'
import { blocked, entriesOf, missing, planEach, present, UNREADABLE } from '../../core/restore/report.rules.ts'
import type { RestoreSecret } from '../../core/restore/restore.schema.ts'
import type { RestoreRun, Restorer } from '../../core/restore/restorer.ts'
import { needsPassphrase } from '../encryption/source.rules.ts'
import { poolKind } from '../storage.kind.ts'
import { PoolCreate } from '../storage.schema.ts'
import type { StorageService } from '../storage.service.ts'
import { PoolSource } from '../types/source.schema.ts'
import { type HostStorage, locatePool, storageKeyOf } from './restore.rules.ts'

const SavedPool = z.strictObject({
  id: Id,
  name: Name,
  config: z.strictObject({ type: z.string(), source: PoolSource.optional(), description: z.string().optional() }),
})
type SavedPool = z.infer<typeof SavedPool>

const CONNECTIONS = ['iscsi-targets', 'nvme-subsystems']
/** The disks of a storage system appear some time after the connection. */
const APPEAR_MS = 30_000

function secretsOf({ name }: SavedPool, source: PoolSource): RestoreSecret[] {
  if (source.type === 'ceph') return [{ field: 'secret', label: `Key of the Ceph user ${source.user}` }]
  return needsPassphrase(source) ? [{ field: 'secret', label: `Passphrase of ${name}` }] : []
}

/** Adds pools with the data that is in them. `storageHere` lists the disks and volume groups of this host. */
export function poolRestorer(
  core: Pick<Core, 'store' | 'tasks' | 'hostId'>,
  { pools, poolChanges }: Pick<StorageService, 'pools' | 'poolChanges'>,
  storageHere: () => Promise<HostStorage>,
): Restorer {
  const add = async ({ name, config }: SavedPool, source: PoolSource, { secrets, by, log }: RestoreRun) => {
    const secret = needsPassphrase(source)
      ? { passphrase: secrets.secret }
      : source.type === 'ceph' && { key: secrets.secret }
    const data = requireValid(PoolCreate, { name, description: config.description, source, ...secret })
    const { task, poolId } = await poolChanges.create(data, by)
    await taskSucceeded(core, task)
    // Local pools recover their volumes and images automatically.
    if ((await pools.get(poolId)).config.shared)
      await poolChanges
        .recover(poolId, by)
        .then(recovery => taskSucceeded(core, recovery))
        .catch(cause => log(`Not all volumes in the pool ${name} were recovered: ${cause.message}`))
    return poolId
  }

  const awaitStorage = async (poolId: string, source: PoolSource, signal: AbortSignal) => {
    const locate = async () => locatePool(poolId, source, await storageHere())
    const hasAppeared = async () => !('isAbsent' in (await locate()))
    await pollUntil(hasAppeared, { everyMs: 2_000, forMs: APPEAR_MS, signal })
    const located = await locate()
    if ('obstacle' in located) throw new ApiError('unavailable', located.obstacle)
    return located.source
  }

  return restorerFor(poolKind, {
    after: ['host-networks', ...CONNECTIONS],
    save: () => pools.list(),
    async plan(site) {
      const existing = await readKind(core.store, poolKind).list()
      const byStorage = new Map(
        existing.flatMap(({ id, hostId, config }) => {
          const source = PoolSource.safeParse(config.source).data
          return source && (config.shared || hostId === core.hostId) ? [[storageKeyOf(id, source), id]] : []
        }),
      )
      const absent: { saved: SavedPool; source: PoolSource }[] = []
      const others = planEach({ entries: entriesOf(site.report, 'pools'), schema: SavedPool, existing }, saved => {
        const { type, source } = saved.config
        // Every host creates the pool on its system disk.
        if (source === undefined) return type === 'directory' ? [] : blocked(saved, UNREADABLE)
        const renamedId = byStorage.get(storageKeyOf(saved.id, source))
        if (renamedId !== undefined) return present(saved, renamedId)
        absent.push({ saved, source })
        return []
      })
      const isOnDisks = absent.some(({ source }) => source.type !== 'nfs' && source.type !== 'ceph')
      const storage = isOnDisks ? await storageHere() : { disks: [], groups: [] }
      const planned = absent.map(({ saved, source }) => {
        const located = locatePool(saved.id, source, storage)
        const mayAppear = 'isAbsent' in located && CONNECTIONS.some(site.adds)
        if ('obstacle' in located && !mayAppear) return blocked(saved, located.obstacle)
        return missing(saved, {
          notes: [
            mayAppear && 'Its disks are searched for once iSCSI and NVMe/TCP are connected.',
            'It is added with its data, so the former hosts must no longer use it.',
          ],
          secrets: secretsOf(saved, source),
          create: async run =>
            await add(
              saved,
              'source' in located ? located.source : await awaitStorage(saved.id, source, run.signal),
              run,
            ),
        })
      })
      return [...others, ...planned]
    },
  })
}
