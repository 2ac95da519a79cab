import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { inProjectOf, projectIdOf } from '../../core/api/project-id.ts'
import { allOf, transact } from '../../core/kinds/transaction.ts'
import { newId } from '../../core/lib/id.ts'
import { suffixedName } from '../../core/store/own.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { isDisputed, refuseDisputed } from '../disputed-files.ts'
import { filesOwnedBy } from '../driver/layer.driver.ts'
import { isShortOfSpace, withoutBin } from '../storage.rules.ts'
import type { StoredVolume } from '../storage.store.ts'
import { basesOf } from '../volumes/layer.rules.ts'
import { type BinConfig, type BinEntry, binKind } from './bin.kind.ts'
import type { BinPort, Deletion } from './bin.port.ts'
import { BIN_LEVEL } from './bin.schema.ts'
import { binSettings } from './bin.settings.ts'
import { type BinContext, createPurger, type Purger } from './purger.ts'

const HOUR_MS = 3_600_000

export interface Bin extends BinPort, Pick<Purger, 'makeRoom' | 'purgePool'> {
  /** Moves a volume that no VM has into the bin. False when its deletion is final. */
  keepVolume(volume: StoredVolume, by: Requestor, log: TaskContext['log']): Promise<boolean>
}

/** Puts volumes into the recycle bin, and takes them out. Only records change. */
export function createBin(context: BinContext, eraseVolume: (record: StoredVolume) => Promise<void>): Bin {
  const { core, pools, claims, records } = context
  const { volumes, bin: entries } = records
  const settings = binSettings(core)
  const purger = createPurger(context, eraseVolume)

  const hoursFor: BinPort['hoursFor'] = async owner => {
    const { hours, exemptProjectIds } = (await settings.get()).settings
    return core.level.current() < BIN_LEVEL || exemptProjectIds.includes(projectIdOf(owner)) ? 0 : hours
  }

  const announce = async (entryIds: string[], kept: readonly StoredVolume[], isKept: boolean) => {
    await Promise.all([...entryIds.map(entries.refresh), ...kept.map(({ id }) => volumes.refresh(id))])
    for (const id of entryIds) core.events.resource(binKind.name, id, isKept ? 'created' : 'deleted')
    for (const { id } of kept) core.events.resource('volumes', id, isKept ? 'deleted' : 'created')
    for (const id of new Set(kept.map(({ config }) => config.poolId))) core.events.resource('pools', id, 'updated')
  }

  /** A pool that is offline must not prevent the deletion. */
  const usedBy = async (kept: readonly StoredVolume[], { stateBytes = 0 }: Deletion) => {
    const used: BinConfig['usedBytes'] = stateBytes > 0 ? { [pools.localId()]: stateBytes } : {}
    for (const [poolId, own] of Map.groupBy(kept, ({ config }) => config.poolId)) {
      const ids = own.map(({ id }) => id)
      const files = (await pools.isOnline(poolId)) ? await filesOwnedBy(pools.driverOf(poolId).layers, ids) : []
      used[poolId] = files.reduce((sum, { allocatedBytes }) => sum + allocatedBytes, used[poolId] ?? 0)
    }
    return used
  }

  /** The files of a disputed volume are not this host's to keep or delete, and an unfinished one has no data. */
  const mayKeep = async (volume: StoredVolume) =>
    volume.phase === 'ready' &&
    core.owns(volume) &&
    volume.config.binId === undefined &&
    !(await isDisputed(context, volume.id)) &&
    claims.knownRefusal(volume.id) === undefined

  const checkReturn = async (volume: StoredVolume, name: string, together: readonly string[]) => {
    const { id, config } = volume
    if (!pools.ids().includes(config.poolId))
      throw new ApiError('unavailable', `"${name}" is in the storage of a host that is not responding.`)
    await pools.usable(config.poolId)
    await refuseDisputed(context, { id, name })
    const driver = pools.driverOf(config.poolId)
    const sourceId = basesOf(await driver.layers.list({ volumeIds: [id] }), id)
      .flatMap(baseId => volumes.find(baseId)?.config.binId ?? [])
      .find(entryId => !together.includes(entryId))
    if (sourceId !== undefined)
      throw new ApiError(
        'illegal_state',
        `"${name}" is a linked clone. Restore "${entries.find(sourceId)?.name}" first.`,
      )
    const info = await driver.volumeInfo(volume)
    if (info === undefined || info.missing !== undefined)
      throw new ApiError('illegal_state', `A file of "${name}" is missing. Restore it from a backup.`)
  }

  const bin: Bin = {
    ...purger,
    settings,
    hoursFor,
    all: () => [...entries.all()],
    require: entries.require,
    holds: volumeId => volumes.find(volumeId)?.config.binId !== undefined,
    isShort: async poolId => isShortOfSpace(withoutBin(await pools.driverOf(poolId).space())),

    async keeping(deletion) {
      const { id, name, volumeIds, stateBytes: _, projectId, ...deleted } = deletion
      const hours = await hoursFor(deletion)
      if (hours === 0) return undefined
      const kept: StoredVolume[] = []
      for (const volume of await Promise.all(volumeIds.map(volumes.get)))
        if (volume !== undefined && (await mayKeep(volume))) kept.push(volume)
      if (kept.length === 0 && (deleted.type === 'volume' || deleted.type === 'disk')) return undefined
      const config: BinConfig = {
        ...deleted,
        ...inProjectOf({ projectId }),
        expiresAt: new Date(context.now() + hours * HOUR_MS).toISOString(),
        volumes: kept.map(({ id, name, config: { poolId, sizeBytes } }) => ({ id, name, poolId, sizeBytes })),
        usedBytes: await usedBy(kept, deletion),
      }
      const hide = ({ config, ...volume }: StoredVolume) => ({
        name: volume.id,
        projectId: undefined,
        owner: undefined,
        config: { ...config, binId: id },
      })
      return {
        step: allOf([
          entries.creating({ id, name, config, phase: 'ready', hostId: core.hostId }),
          ...kept.map(volume => volumes.rewriting(volume.id, hide)),
        ]),
        async committed(log) {
          await announce([id], kept, true)
          log?.(
            `It stays in the recycle bin for ${hours} ${hours === 1 ? 'hour' : 'hours'}, unless its space is needed`,
          )
          purger.wake()
        },
      }
    },

    async keepVolume({ id, name, projectId }, by, log) {
      const deletion = { type: 'volume', name, projectId, resourceId: id, volumeIds: [id] } as const
      const kept = await bin.keeping({ ...deletion, id: newId(), deletedBy: by.name })
      if (kept === undefined) return false
      await transact(core.store, [kept.step])
      await kept.committed(log)
      return true
    },

    async returning(taken, owner, wantedName) {
      const entryIds = taken.map(({ id }) => id)
      const gone = taken.find(({ phase }) => phase !== 'ready')
      if (gone !== undefined) throw new ApiError('illegal_state', `"${gone.name}" is being purged.`)
      const [names, renamed, found] = [new Map<string, string>(), [] as string[], [] as StoredVolume[]]
      for (const { id, name } of taken.flatMap(({ config }) => config.volumes)) {
        const volume = await volumes.get(id)
        if (volume === undefined || !entryIds.includes(volume.config.binId ?? '')) continue
        await checkReturn(volume, name, entryIds)
        const isTaken = wantedName === undefined && (await volumes.findByName(name, projectIdOf(owner))) !== undefined
        names.set(id, wantedName ?? (isTaken ? suffixedName(name, id) : name))
        if (isTaken) renamed.push(`Another volume is named ${name}, so this one is named ${names.get(id)}`)
        found.push(volume)
      }
      const show = ({ id, config: { binId: _, ...config } }: StoredVolume) => ({
        name: names.get(id) ?? id,
        projectId: inProjectOf(owner).projectId,
        hostId: core.hostId,
        config,
      })
      const storageGiB = found.reduce((sum, { config }) => sum + config.sizeBytes / 2 ** 30, 0)
      return {
        names,
        renamed,
        step: allOf([
          ...taken.map((entry: BinEntry) => entries.deleting(entry)),
          ...found.map(({ id }) => volumes.rewriting(id, show)),
          () => ({ allocations: [{ projectId: projectIdOf(owner), amounts: { storageGiB } }] }),
        ]),
        committed: () => announce(entryIds, found, false),
      }
    },
  }
  return bin
}
