import { join } from 'node:path'
import { ApiError } from '../../../core/api/errors.ts'
import { inTurnsByKey } from '../../../core/lib/in-turn.ts'
import { isNoSpace, listNames } from '../../../system/files/files.ts'
import { NbdError } from '../../../system/nbd/wire.ts'
import { openChannel } from './channel.ts'
import type { DiskAccess } from './disks.ts'
import type { ReplicationEngine } from './engine.driver.ts'
import { FRAME, frameOf, jsonFrame } from './frames.ts'
import { receive } from './receive.ts'
import { Replica } from './replica.ts'
import { noSpaceForLogs } from './room.ts'
import { send } from './send.ts'

function explained(cause: unknown): ApiError {
  if (cause instanceof ApiError) return cause
  if (isNoSpace(cause)) return noSpaceForLogs()
  if (cause instanceof NbdError && cause.isNoSpace)
    return new ApiError('no_space', 'The pool of the replica is full. Free up space there.')
  const what = cause instanceof NbdError ? 'A disk cannot be accessed' : 'The replication failed'
  return new ApiError('unavailable', `${what}: ${cause instanceof Error ? cause.message : cause}.`, { cause })
}

/** The engine within one process, with a directory of logs for each replica below `directory`. */
export function createEngine(directory: string, access: DiskAccess): ReplicationEngine {
  const replicas = new Map<string, Promise<Replica>>()
  const running = new Set<{ key: string; stop: AbortController; ended: Promise<unknown> }>()
  const inTurn = inTurnsByKey()

  const all = async () => {
    // One that cannot be read must not hold up the others.
    const loaded = await Promise.allSettled((await listNames(directory)).map(replicaOf))
    return loaded.flatMap(each => (each.status === 'fulfilled' ? each.value : []))
  }
  const replicaOf = async (id: string): Promise<Replica> => {
    if (!/^[\w-]+$/.test(id)) throw new ApiError('invalid_request', 'The id of the replica is not valid.')
    const replica = replicas.get(id) ?? Replica.load(join(directory, id), { access, replicas: all })
    replicas.set(id, replica)
    return await replica.catch(error => {
      replicas.delete(id)
      throw explained(error)
    })
  }
  const run = async <T>(key: string, given: AbortSignal, work: (signal: AbortSignal) => Promise<T>) => {
    const stop = new AbortController()
    const signal = AbortSignal.any([given, stop.signal])
    const job = { key, stop, ended: work(signal) }
    running.add(job)
    try {
      return await job.ended
    } catch (error) {
      throw signal.aborted ? signal.reason : explained(error)
    } finally {
      running.delete(job)
    }
  }
  const interrupt = (keys: string[], reason: string) => {
    for (const { key, stop } of running) if (keys.includes(key)) stop.abort(new ApiError('unavailable', reason))
  }

  return {
    send: (stream, request, operation) =>
      run('send', operation.signal, async signal => {
        using channel = openChannel(stream, signal, 'target')
        return await send(channel, access, request, { ...operation, signal })
      }),
    receive(stream, request, given) {
      const { replicaId: id } = request
      interrupt([`receive ${id}`], 'A newer transfer has replaced this one.')
      return run(`receive ${id}`, given, async signal => {
        using channel = openChannel(stream, signal, 'source')
        try {
          const result = await inTurn(id, async () => {
            const replica = await replicaOf(id)
            return { ...(await receive(channel, access, replica, request, signal)), state: replica.state() }
          })
          await channel.finish(frameOf(FRAME.committed))
          return result
        } catch (error) {
          const { code, message } = explained(error)
          await channel.finish(jsonFrame(FRAME.refusal, { code, message }))
          throw error
        }
      })
    },
    state: async id => (await replicaOf(id)).state(),
    note: async id => await (await replicaOf(id)).commits.noteAt(),
    async points(id) {
      const { commits } = await replicaOf(id)
      return { items: commits.points(), sizeBytes: commits.history.sizeBytes }
    },
    pointAt: async (id, timeMs) => await (await replicaOf(id)).commits.pointAt(timeMs),
    restore: (request, { signal: given, progress }) =>
      run(`apply ${request.replicaId}`, given, async signal => {
        await (await replicaOf(request.replicaId)).restore(request, { signal, progress })
      }),
    rewind: (id, point, given) =>
      run(`apply ${id}`, given, async signal => await (await replicaOf(id)).rewind(point, signal)),
    expire: async (id, beforeMs) => await (await replicaOf(id)).expire(beforeMs),
    apply: (id, given) => run(`apply ${id}`, given, async signal => await (await replicaOf(id)).apply(signal)),
    async setSealed(id, isSealed) {
      if (isSealed) interrupt([`receive ${id}`], 'The replica is failing over.')
      await inTurn(id, async () => await (await replicaOf(id)).commits.setSealed(isSealed))
    },
    async remove(id) {
      interrupt([`receive ${id}`, `apply ${id}`], 'The replica is being deleted.')
      await inTurn(id, async () => await (await replicaOf(id)).remove())
    },
    list: () => listNames(directory),
    async close() {
      const jobs = [...running]
      interrupt(
        jobs.map(({ key }) => key),
        'The service is stopping.',
      )
      await Promise.allSettled(jobs.map(({ ended }) => ended))
    },
  }
}
