import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { ApiError } from '../../../core/api/errors.ts'
import { type Call, processChannel } from '../../../core/lib/channel.ts'
import { inTurns } from '../../../core/lib/in-turn.ts'
import { joinStreams } from '../../../core/lib/join-streams.ts'
import type { LayerPort } from '../../../storage/volumes/layer.port.ts'
import type { start } from '../../../system/exec.ts'
import { listNames, makeDirectory, removeTree } from '../../../system/files/files.ts'
import { listenOn } from '../../../system/libvirt/unix-sockets.ts'
import type { ServiceCalls, WorkerCalls } from './calls.ts'
import type { DiskAccess } from './disks.ts'
import type { ReplicationEngine, RestoreOperation, SendOperation } from './engine.driver.ts'
import { servedVolumes } from './served-volumes.ts'

interface Options {
  logDirectory: string
  socketDirectory: string
  layers: Pick<LayerPort, 'serve'>
  poolsOf: DiskAccess['poolsOf']
  launch(logDirectory: string): Promise<ReturnType<typeof start>>
  /** The worker ends after this time without a call. */
  idleMs: number
}

type Operations = Map<string, RestoreOperation & Partial<Pick<SendOperation, 'verify'>>>

async function startWorker({ logDirectory, layers, poolsOf, launch }: Options, operations: Operations) {
  await makeDirectory(logDirectory, 0o700)
  const child = await launch(logDirectory)
  let stderr = ''
  const note = (text: unknown) => {
    stderr = `${stderr}${text}`.slice(-2000)
  }
  child.on('error', note).stderr.on('data', note)
  const gone = () =>
    new ApiError('unavailable', 'The replication process ended unexpectedly.', { cause: new Error(stderr) })
  const volumes = servedVolumes(layers)
  const calls: ServiceCalls = {
    ...volumes.calls,
    verify: socket => operations.get(socket)?.verify?.() ?? Promise.reject(gone()),
    progress: (of, done, total) => operations.get(of)?.progress?.(done, total),
    poolsOf,
  }
  const { call, ended } = processChannel<WorkerCalls>(child.stdout, child.stdin, calls, gone)
  let isUsable = true
  const stop = () => {
    isUsable = false
    child.stdin.end()
  }
  return { call, stop, isUsable: () => isUsable, closed: ended.then(stop).then(volumes.closeAll) }
}

/** Runs the engine in one process for all replications of this host, which exists only while it is used. */
export function createWorkerEngine(options: Options): ReplicationEngine {
  const operations: Operations = new Map()
  const inTurn = inTurns()
  let worker: Awaited<ReturnType<typeof startWorker>> | undefined
  let idle: NodeJS.Timeout | undefined
  let [runningCalls, lastSocket, isClosed] = [0, 0, false]

  const usableWorker = () =>
    inTurn(async () => {
      if (isClosed) throw new ApiError('unavailable', 'The service is stopping.')
      if (worker?.isUsable()) return worker
      // A late write of the former worker must not follow those of the next.
      await worker?.closed
      worker = await startWorker(options, operations)
      return worker
    })

  const whileBusy = async <T>(work: () => Promise<T>): Promise<T> => {
    clearTimeout(idle)
    runningCalls++
    try {
      return await work()
    } finally {
      if (--runningCalls === 0) idle = setTimeout(() => worker?.stop(), options.idleMs).unref()
    }
  }
  const call: Call<WorkerCalls> = (name, ...args) =>
    whileBusy(() => usableWorker().then(usable => usable.call(name, ...args)))

  const throughSocket = async <T>(stream: Duplex, use: (socket: string) => Promise<T>) => {
    using held = new DisposableStack()
    held.defer(() => void stream.destroy())
    stream.on('error', () => stream.destroy())
    const socket = join(options.socketDirectory, String(++lastSocket))
    const server = await listenOn(socket, local => (stream.destroyed ? local.destroy() : joinStreams(stream, local)))
    held.defer(server.close)
    return await use(socket)
  }

  return {
    send: (stream, request, operation) =>
      throughSocket(stream, socket => {
        operations.set(socket, operation)
        return call('send', socket, request, operation.signal).finally(() => operations.delete(socket))
      }),
    receive: (stream, request, signal) => throughSocket(stream, socket => call('receive', socket, request, signal)),
    state: replicaId => call('state', replicaId),
    note: replicaId => call('note', replicaId),
    apply: (replicaId, signal) => call('apply', replicaId, signal),
    points: replicaId => call('points', replicaId),
    pointAt: (replicaId, timeMs) => call('pointAt', replicaId, timeMs),
    restore(request, operation) {
      operations.set(request.replicaId, operation)
      return call('restore', request, operation.signal).finally(() => operations.delete(request.replicaId))
    },
    rewind: (replicaId, point, signal) => call('rewind', replicaId, point, signal),
    expire: (replicaId, beforeMs) => call('expire', replicaId, beforeMs),
    setSealed: (replicaId, isSealed) => call('setSealed', replicaId, isSealed),
    remove: replicaId => call('remove', replicaId),
    list: () => listNames(options.logDirectory),
    close: () =>
      inTurn(async () => {
        isClosed = true
        worker?.stop()
        await worker?.closed
        await removeTree(options.socketDirectory)
      }),
  }
}
