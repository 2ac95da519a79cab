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
}

const directory = process.argv[3]
if (directory === undefined) throw new Error('usage: limiquantixd replication-worker DIRECTORY')
const engine = createEngine(directory, access)

const calls: WorkerCalls = {
  send: ({ socket, request }, signal) =>
    engine.send(connect(socket), request, {
      signal,
      verify: () => service.call('verify', { socket }),
      progress: (done, total) => void service.call('progress', { socket, done, total }).catch(() => {}),
    }),
  receive: ({ socket, request }, signal) => engine.receive(connect(socket), request, signal),
  state: engine.state,
  note: engine.note,
  apply: engine.apply,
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
