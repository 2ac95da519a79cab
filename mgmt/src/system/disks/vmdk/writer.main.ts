import { setPriority } from 'node:os'
import { getAsset, isSea } from 'node:sea'
import { buffer } from 'node:stream/consumers'
import { parentPort, Worker, workerData } from 'node:worker_threads'
import { openDisk, serveBatches } from './grains.ts'
import { writeVmdk } from './writer.ts'

/**
 * `limiquantixd vmdk-writer SOCKET FILE THREADS`: writes the disk that an NBD server offers as a VMDK file. It prints its
 * progress as qemu-img does, and at last the SHA-256 of the file. The key of the file is its standard input. Its
 * threads run this script too.
 */

/** Guests come first. */
const NICENESS = 10

async function main([socket = '', path = '', threads]: string[]): Promise<void> {
  setPriority(NICENESS)
  const startThread = () =>
    isSea()
      ? new Worker(`${getAsset('vmdkWriter', 'latin1')}(require)`, { eval: true, workerData: socket })
      : new Worker(process.argv[1] ?? '', { workerData: socket })
  const key = await buffer(process.stdin)
  const disk = await openDisk(socket)
  let shown = ''
  const progress = (doneBytes: number) => {
    const percent = ((100 * doneBytes) / disk.sizeBytes).toFixed(1)
    if (percent !== shown) process.stdout.write(`(${percent}/100%)\n`)
    shown = percent
  }
  const digest = await writeVmdk(disk, path, { key, maxThreads: Number(threads), startThread, progress })
  process.stdout.write(`(100/100%)\n${digest}\n`, () => process.exit(0))
}

if (parentPort === null) void main(process.argv.slice(3))
else serveBatches(parentPort, workerData)
