import { join } from 'node:path'
import { ApiError } from '../../core/api/errors.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { repeatEvery } from '../../core/lib/repeat.ts'
import { copyRunningKernel } from '../../core/lib/running-kernel.ts'
import { formatSize } from '../../core/lib/size.ts'
import { createOverlay } from '../../system/disks/qemu-img.layers.ts'
import { listNames, makeDirectory, measure, readText, removeTree } from '../../system/files/files.ts'
import { Virsh } from '../../system/libvirt/virsh.ts'
import { hasKvm } from '../../system/machine/sys.ts'
import { runOutside } from '../../system/systemd/run-outside.ts'
import { READER_MIB, readerFiles, readerXml } from './file-reader.rules.ts'
import { MAX_DOWNLOADS, type Reader, type ReaderDriver, type ReaderSource } from './reader.driver.ts'
import { parseEntries, parseFileSystems } from './reader.parse.ts'
import { ReaderPort } from './reader-port.ts'

/** Runs outside the service, which cannot see the kernel's modules. */
const PACK = '/usr/lib/limiquantix/file-reader/pack'
const STEP_MS = 300_000
/** With QEMU and the export. */
const NEEDED_BYTES = (READER_MIB + 256) * 1024 ** 2
const MAX_LISTED = { bytes: 8 * 1024 ** 2, entries: 100_000 }
/** Only journals are replayed into the overlays. A VM that writes more must not fill local storage. */
const MAX_OVERLAY_BYTES = 4 * 1024 ** 3
const MEASURE_MS = 2_000

/** Stops reading after `MAX_LISTED.bytes`. */
async function gather(pieces: AsyncIterable<Buffer>): Promise<Buffer> {
  const taken: Buffer[] = []
  let bytes = 0
  for await (const piece of pieces) {
    taken.push(piece)
    bytes += piece.length
    if (bytes >= MAX_LISTED.bytes || piece.length === 0) break
  }
  return Buffer.concat(taken)
}

/** The first port is for lists, so that downloads never delay them. */
async function readerOn(first: ReaderPort, others: ReaderPort[], { disks }: ReaderSource): Promise<Reader> {
  const inTurn = inTurns()
  const ask = (...request: Parameters<ReaderPort['run']>) => inTurn(() => gather(first.run(...request)))
  const free = [...others]
  await Promise.all([first, ...others].map(port => port.greeted()))
  const names = disks.map(({ name }) => name)
  return {
    fileSystems: parseFileSystems(await ask('file-systems'), names),
    ended: Promise.race([first, ...others].map(({ closed }) => closed)),
    async stat(fileSystem, path) {
      const [entry] = parseEntries(await ask('stat', fileSystem, path), 1)
      if (entry === undefined) throw new ApiError('not_found', 'The backup has no such file or folder.')
      return entry
    },
    async list(fileSystem, path) {
      const output = await ask('list', fileSystem, path)
      const entries = parseEntries(output, MAX_LISTED.entries)
      return { entries, truncated: output.length >= MAX_LISTED.bytes || entries.length === MAX_LISTED.entries }
    },
    async *read(fileSystem, path, format) {
      const port = free.pop()
      if (port === undefined)
        throw new ApiError('locked', `${MAX_DOWNLOADS} downloads from this backup are running. Wait for one to finish.`)
      try {
        yield* port.run(format, fileSystem, path)
      } finally {
        free.push(port)
      }
    },
  }
}

/** Each reader is a transient domain, so libvirt confines it like any guest. It stops when the service disconnects. */
export function createLibvirtReaders({ poolDir, stateDir }: { poolDir: string; stateDir: string }): ReaderDriver {
  const root = join(poolDir, 'file-restore')
  const virsh = new Virsh()
  const run = (name: string, ...args: string[]) => virsh.alone(name, args, { timeoutMs: STEP_MS })
  const isRunning = async (id: string) => (await run('list', '--uuid')).includes(id)

  const watchOverlays = (overlays: string[], port: ReaderPort) => {
    const closeIfTooLarge = async () => {
      const sizes = await Promise.all(overlays.map(measure))
      if (sizes.reduce((sum, each) => sum + (each?.allocatedBytes ?? 0), 0) > MAX_OVERLAY_BYTES) port.close()
    }
    const { stop } = repeatEvery(MEASURE_MS, () => closeIfTooLarge().catch(() => port.close()))
    void port.closed.then(stop)
  }

  return {
    async open(id, source, { signal, log }) {
      if (process.availableMemory() < NEEDED_BYTES)
        throw new ApiError('illegal_state', `The host needs ${formatSize(NEEDED_BYTES)} of free memory to read files.`)
      const directory = join(root, id)
      const files = readerFiles(directory)
      await makeDirectory(directory, 0o711)
      await copyRunningKernel(stateDir, files.kernel)
      await runOutside(PACK, [directory], { signal, timeoutMs: STEP_MS })
      for (const [at, { exportName, sizeBytes }] of source.disks.entries()) {
        const file = { driver: 'nbd', server: { type: 'unix', path: source.socket }, export: exportName }
        await createOverlay(files.overlay(at), { path: `json:${JSON.stringify({ file })}`, format: 'raw' }, sizeBytes)
      }
      log?.('Starting a temporary VM, without network, to read the file systems')
      const xml = readerXml(id, source, { directory, ports: 1 + MAX_DOWNLOADS, hasKvm: await hasKvm() })
      await virsh.withFile(xml, file => run('create', file))
      signal.throwIfAborted()
      const first = new ReaderPort(files.port(0))
      const others = Array.from({ length: MAX_DOWNLOADS }, (_, at) => new ReaderPort(files.port(at + 1)))
      watchOverlays(
        source.disks.map((_, at) => files.overlay(at)),
        first,
      )
      const cancel = () => first.close()
      signal.addEventListener('abort', cancel)
      try {
        return await readerOn(first, others, source)
      } catch (error) {
        signal.throwIfAborted()
        const cause = new Error(`its console: ${JSON.stringify((await readText(files.console))?.slice(-2000))}`)
        throw error instanceof ApiError ? new ApiError(error.code, error.message, { cause }) : error
      } finally {
        signal.removeEventListener('abort', cancel)
      }
    },

    async close(id) {
      await run('destroy', id).catch(async error => {
        if (await isRunning(id)) throw error
      })
      await removeTree(join(root, id))
    },

    opened: () => listNames(root),
  }
}
