import { setMaxListeners } from 'node:events'
import { connect } from 'node:net'
import { processChannel } from '../../../core/lib/channel.ts'
import { NbdClient } from '../../../system/nbd/client.ts'
import { ALLOCATION } from '../../../system/nbd/wire.ts'
import type { ServiceCalls, WorkerCalls } from './calls.ts'
import type { DiskAccess } from './disks.ts'
import { createEngine } from './engine.ts'

/** `limiquantixd replication-worker DIRECTORY`: hashes, compresses and writes logs for the service, until its input ends. */

const access: DiskAccess = {
  openSource: ({ socket, exportName }, context, signal) => NbdClient.open(socket, exportName, context, signal),
  async openVolume(volumeId, signal, mayUseReserve) {
    const socket = await service.call('openVolume', volumeId, signal, mayUseReserve)
    const disk = await NbdClient.open(socket, '', ALLOCATION, signal).catch(async error => {
      await service.call('closeVolume', socket, false)
      throw error
    })
    const release = async () => {
      disk.close()
      await service.call('closeVolume', socket, !signal.aborted)
    }
    return { disk, release }
  },
  poolsOf: volumes => service.call('poolsOf', volumes),
}

const directory = process.argv[3]
if (directory === undefined) throw new Error('usage: limiquantixd replication-worker DIRECTORY')
const engine = createEngine(directory, access)

const progressOf = (of: string) => (done: number, total: number) => service.notify('progress', of, done, total)

const calls: WorkerCalls = {
  ...engine,
  send: (socket, request, signal) =>
    engine.send(connect(socket), request, {
      signal,
      verify: () => service.call('verify', socket),
      progress: progressOf(socket),
    }),
  receive: (socket, request, signal) => engine.receive(connect(socket), request, signal),
  restore: (request, signal) => engine.restore(request, { signal, progress: progressOf(request.replicaId) }),
}

// Each disk of a VM listens to the signal of its transfer.
setMaxListeners(0)
const gone = () => new Error('the service has ended')
const service = processChannel<ServiceCalls>(process.stdin, process.stdout, calls, gone)
// The logs are safe at any moment, so there is nothing to finish.
const exit = () => process.exit(0)
process.stdout.on('error', exit)
void service.ended.then(exit)
