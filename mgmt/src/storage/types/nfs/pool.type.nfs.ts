import { hostname } from 'node:os'
import { join } from 'node:path'
import { ApiError } from '../../../core/api/errors.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { familyOf, tryExport } from '../../../system/disks/nfs.ts'
import { listNames, remove, removeIfEmpty, replaceFile } from '../../../system/files/files.ts'
import { existsByChild, spaceByChild } from '../../../system/files/space.ts'
import { isMounted, mountAt, mountedFrom, unmountAt } from '../../../system/systemd/mount-unit.ts'
import { CLAIMS_FOLDER, claimFiles } from '../../claims/claim-files.ts'
import { createDirPool } from '../../driver/pool.driver.dir.ts'
import { POOL_FOLDERS } from '../../driver/pool.files.ts'
import { StorageNotReady } from '../../not-ready.rules.ts'
import { poolKind } from '../../storage.kind.ts'
import { mountPointOf } from '../mount-point.ts'
import type { PoolRef, PoolType, PoolTypeOptions } from '../pool.types.ts'
import { deviceOf, type NfsExport, parseExport } from './export.rules.ts'
import { hostMark, hostMarkName, MARK, markName, marksIn, type PoolMark, taken } from './marks.rules.ts'
import { checkOptions, explainMount, isNotReadable, isStale, mountOptions, versionsToTry } from './mount.rules.ts'
import type { NfsSource } from './source.schema.ts'

type Installation = Pick<PoolTypeOptions, 'hostId' | 'store' | 'peers'>

const markOf = (poolId: string) => join(mountPointOf(poolId), markName(poolId))
/** Marks the directory on the server as a pool. */
const mark = (poolId: string) => replaceFile(markOf(poolId), MARK, 0o644)

async function requireMounted(at: string): Promise<void> {
  if (!(await isMounted(at))) throw new StorageNotReady('unavailable', 'The export is not mounted yet.')
}

function exportOf({ server, path }: NfsSource): NfsExport {
  const found = parseExport(server, path)
  if ('problem' in found) throw new ApiError('invalid_request', `Check the server address: ${found.problem}.`)
  return found
}

/** An export of an NFS server, mounted by every host. The pool in it is a directory like any other. */
export function nfsPoolType({ hostId, store, peers }: Installation): PoolType<NfsSource> {
  const isMember = (id: string) => peers.hostIds().includes(id)
  const hostMarkOf = (poolId: string, id = hostId) => join(mountPointOf(poolId), hostMarkName(poolId, id))
  /** Pools whose directories name this host. */
  const signed = new Set<string>()
  /**
   * Tells other installations that this host uses the pool. A full server is not an error: this is retried
   * periodically.
   */
  const sign = async (poolId: string) => {
    if (signed.has(poolId)) return
    await replaceFile(hostMarkOf(poolId), hostMark(poolId, hostId, hostname()), 0o644).then(
      () => signed.add(poolId),
      () => {},
    )
  }

  /** Tries an export. Returns the options to mount it with, and the marks of pools there. */
  const examine = async (source: NfsSource, signal: AbortSignal) => {
    const from = exportOf(source)
    const family = await familyOf(from.server)
    let problem: ApiError | undefined
    for (const version of versionsToTry(source.version)) {
      const options = mountOptions(from, version, family)
      try {
        const lines = await tryExport({ ...from, device: deviceOf(from) }, checkOptions(options), signal)
        return { options, marks: marksIn(lines), isFull: lines.startsWith('full\n') }
      } catch (error) {
        signal.throwIfAborted()
        problem = explainMount(error, from)
        if (!isNotReadable(problem)) break
      }
    }
    throw problem
  }

  /** Refuses an export that hosts of another installation use; the marks there. */
  const refuseTaken = async (source: NfsSource, signal: AbortSignal): Promise<PoolMark[]> => {
    const { marks, isFull } = await examine(source, signal)
    if (isFull && marks.length === 0) throw new ApiError('no_space', `There is no space left in ${source.path}.`)
    for (const each of marks) {
      const others = each.hosts.filter(host => !isMember(host.hostId))
      if (others.length > 0) throw taken(exportOf(source), each, others)
    }
    return marks
  }

  const mount: PoolType<NfsSource>['attach'] = async ({ id }, source, { signal }) => {
    const [from, at] = [exportOf(source), mountPointOf(id)]
    if (await isMounted(at)) {
      const problem = await spaceByChild(at).then(
        () => undefined,
        (error: unknown) => explainMount(error, from),
      )
      if (problem === undefined) return
      // A mount recovers when an unreachable server returns, but stays stale if the directory was replaced.
      if (!isStale(problem)) throw problem
      await unmountAt(at)
    }
    // Reports what does not work; the mount itself would wait for an unreachable server.
    const { options } = await examine(source, signal)
    await mountAt(at, deviceOf(from), { type: 'nfs', options, signal })
  }

  /**
   * A server that has not mounted its own disk exports the empty directory below: data written there would be lost
   * later.
   */
  const refuseOther = async ({ id }: PoolRef, source: NfsSource) => {
    if (await existsByChild(markOf(id))) return
    // Pools of earlier versions have no mark, only the directory of their volumes.
    if (await existsByChild(join(mountPointOf(id), 'volumes'))) return await mark(id)
    await unmountAt(mountPointOf(id))
    const { server, path } = exportOf(source)
    throw new ApiError(
      'unavailable',
      `${path} on ${server} is not the directory that this pool was created in. Check that the server has mounted its disk there.`,
    )
  }

  return {
    shared: true,
    check: async (source, { signal }) => void (await refuseTaken(source, signal)),
    async requireOwn(_pool, source, { signal }) {
      // Pools of earlier versions name no hosts: one that is not known here may be in use.
      for (const each of (await refuseTaken(source, signal)).filter(({ hosts }) => hosts.length === 0))
        if (!(await readKind(store, poolKind).has(each.poolId))) throw taken(exportOf(source), each, [])
    },
    async changeAddress(pool, { wanted }, { signal }) {
      const { marks } = await examine(wanted, signal)
      if (marks.some(({ poolId }) => poolId === pool.id)) return
      const { server, path } = exportOf(wanted)
      throw new ApiError(
        'illegal_state',
        `${path} on ${server} is not the directory of "${pool.name}": the file ${markName(pool.id)} is missing there.`,
      )
    },
    async isCurrent({ id }, source) {
      const device = await mountedFrom(mountPointOf(id))
      return device === undefined || device === deviceOf(exportOf(source))
    },
    // Its directories are created with the first file.
    async create(pool, source, task) {
      await mount(pool, source, task)
      await mark(pool.id)
    },
    async attach(pool, source, use) {
      await mount(pool, source, use)
      await refuseOther(pool, source)
      await sign(pool.id)
    },
    async detach({ id }) {
      // Its mark stays: the host may connect again, and its VMs may still write.
      signed.delete(id)
      await unmountAt(mountPointOf(id))
    },

    /** Others may have files there; on an unreachable server, at most some empty directories remain. */
    async destroy(pool, source, { signal, log }) {
      try {
        await mount(pool, source, { signal })
        for (const id of peers.hostIds()) await remove(hostMarkOf(pool.id, id))
        // A host that has left the cluster continues to use the same pool.
        const isUsed = (await listNames(mountPointOf(pool.id))).some(name => name.startsWith(`${markName(pool.id)}.`))
        if (isUsed) log('Another installation still uses the pool.')
        else await remove(markOf(pool.id))
        for (const folder of isUsed ? [] : [...POOL_FOLDERS, CLAIMS_FOLDER])
          await removeIfEmpty(join(mountPointOf(pool.id), folder))
      } catch (error) {
        signal.throwIfAborted()
        log(
          `The directories of the pool remain on the server: ${error instanceof Error ? error.message : String(error)}`,
        )
      }
      await unmountAt(mountPointOf(pool.id))
    },

    async space({ id }, source) {
      const at = mountPointOf(id)
      await requireMounted(at)
      try {
        const space = await spaceByChild(at)
        await sign(id)
        return space
      } catch (error) {
        throw explainMount(error, exportOf(source))
      }
    },

    open({ id }) {
      const root = mountPointOf(id)
      return { ...createDirPool({ root, requireMount: true }), claims: claimFiles(root, () => requireMounted(root)) }
    },
  }
}
