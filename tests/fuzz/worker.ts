import { parentPort, workerData } from 'node:worker_threads'
import { SANDBOX_SWITCH } from '../../mgmt/src/system/systemd/sandbox.ts'
import { randomFrom } from '../../mgmt/src/testing/simulation/random.ts'
import { backupTargets } from './backups.ts'
import { descriptorTargets } from './descriptors.ts'
import { fileTargets } from './files.ts'
import { mutated } from './mutate.ts'
import { replicationTargets } from './replication.ts'
import { type Batch, type Message, SLOT, type WorkerData } from './run.ts'
import { vsphereTargets } from './vsphere.ts'

/** The thread that runs the parsers. It may hang or run out of memory, so it shows its current seed to its parent. */

process.env[SANDBOX_SWITCH] = 'off'
const { directory, counters } = workerData as WorkerData
const targets = {
  ...descriptorTargets,
  ...fileTargets,
  ...vsphereTargets,
  ...replicationTargets,
  ...(await backupTargets(directory)),
}
const send = (message: Message) => parentPort?.postMessage(message)

async function run({ parser, firstSeed, inputs, milliseconds }: Batch): Promise<void> {
  const target = targets[parser]
  if (target === undefined) throw new Error(`there is no parser "${parser}"`)
  const deadline = performance.now() + milliseconds
  for (let seed = firstSeed; seed < firstSeed + inputs && performance.now() < deadline; seed++) {
    Atomics.store(counters, SLOT.seed, seed)
    const random = randomFrom(seed)
    const isAccepted = await target.parse(mutated(target.samples, target.kind, random), random)
    Atomics.add(counters, isAccepted ? SLOT.accepted : SLOT.refused, 1)
  }
  send({ type: 'done' })
}

parentPort?.on('message', run)
send({ type: 'ready', parsers: Object.keys(targets) })
