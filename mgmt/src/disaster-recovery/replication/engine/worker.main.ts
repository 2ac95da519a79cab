import { setMaxListeners } from 'node:events'
import { connect } from 'node:net'
import { NbdClient } from '../../../system/nbd/client.ts'
import { ALLOCATION } from '../../../system/nbd/wire.ts'
import { connectCalls, type ServiceCalls, type WorkerCalls } from './calls.ts'
import type { DiskAccess } from './disks.ts'
import { createEngine } from './engine.ts'

/** `limiquantixd replication-worker DIRECTORY`: hashes, compresses and writes logs for the service, until its input ends. */

const access: DiskAccess = {
  openSource: ({ socket, exportName }, context, signal) => NbdClient.open(socket, exportName, context, signal),
  async openVolume(volumeId, signal, mayUseReserve) {
    const socket = await service.call('openVolume', { volumeId, mayUseReserve }, signal)
    const disk = await NbdClient.open(socket, '', ALLOCATION, signal).catch(async error => {
      await service.call('closeVolume', { socket, isOrderly: false })
      throw error
    })
    const release = async () => {
      disk.close()
      await service.call('closeVolume', { socket, isOrderly: !signal.aborted })
    }
    return { disk, release }
  },
  poolsOf: volumes => service.call('poolsOf', volumes),
}

const directory = process.argv[3]
if (directory === undefined) throw new Error('usage: limiquantixd replication-worker DIRECTORY')
const engine = createEngine(directory, access)

const progressOf = (of: string) => (done: number, total: number) =>
  void service.call('progress', { of, done, total }).catch(() => {})

const calls: WorkerCalls = {
  send: ({ socket, request }, signal) =>
    engine.send(connect(socket), request, {
      signal,
      verify: () => service.call('verify', { socket }),
      progress: progressOf(socket),
    }),
  receive: ({ socket, request }, signal) => engine.receive(connect(socket), request, signal),
  state: engine.state,
  note: engine.note,
  apply: engine.apply,
  points: engine.points,
  pointAt: ({ replicaId, timeMs }) => engine.pointAt(replicaId, timeMs),
  restore: (request, signal) => engine.restore(request, { signal, progress: progressOf(request.replicaId) }),
  rewind: ({ replicaId, point }, signal) => engine.rewind(replicaId, point, signal),
  expire: ({ replicaId, beforeMs }) => engine.expire(replicaId, beforeMs),
  setSealed: ({ replicaId, isSealed }) => engine.setSealed(replicaId, isSealed),
  remove: engine.remove,
}

// Each disk of a VM listens to the signal of its transfer.
setMaxListeners(0)
const service = connectCalls<ServiceCalls>(
  process.stdin,
  process.stdout,
  calls,
  () => new Error('the service has ended'),
)
// The logs are safe at any moment, so there is nothing to finish.
const exit = () => process.exit(0)
process.stdout.on('error', exit)
void service.ended.then(exit)
