import { ApiError } from '../../core/api/errors.ts'
import type { InProject } from '../../core/api/project-id.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { Bytes } from '../content/bytes.rules.ts'
import { besideDescriptor } from '../content/exported-vm.rules.ts'
import { inspections } from '../content/inspections.parser.ts'
import { isVma } from '../content/vma.rules.ts'
import type { StorageContext } from '../storage.context.ts'
import type { Piece, PoolDriver } from '../storage.driver.ts'
import type { StoredUpload } from '../storage.store.ts'
import { scratchFiles } from '../uploads/upload.scratch.ts'
import type { ArchiveContent, ArchivedFile } from './archive.port.ts'
import { descriptorIn, isCompressed } from './descriptor.ts'
import { asOneFile, chunksOf, counted, type ReadForward, streamReader } from './streams.ts'
import { piecesOfVma } from './vma.ts'

/** A thin disk may be larger than the pool. */
const MAX_DISK_BYTES = 2 ** 46

/** The bytes of a file as they are stored, with its chunks joined. */
export async function* contentOfParts(
  driver: PoolDriver,
  { fileId, parts }: Pick<ArchivedFile, 'fileId' | 'parts'>,
): AsyncGenerator<Buffer> {
  for (const { position, sizeBytes } of parts) {
    if (sizeBytes > 0) yield* driver.streamUpload({ folder: 'uploads', id: fileId }, position, position + sizeBytes - 1)
  }
}

/** Scratch files in a pool, which are deleted at the end of the scope, or by the next start after a crash. */
export function temporaryFiles(context: StorageContext, poolId: string, owner: InProject, { signal }: TaskContext) {
  const scratch = scratchFiles(context)
  const driver = context.pools.filesOf(poolId)
  const all: string[] = []
  /** The ids of new files, which do not exist yet. */
  const reserve = async (count: number) => {
    for (let index = 0; index < count; index++) all.push(await scratch.create(poolId))
    return all.slice(all.length - count)
  }
  return {
    poolId,
    reserve,
    /** The files are no longer than `sizeBytes`, or than the pool. */
    async write(count: number, pieces: AsyncIterable<Piece>, sizeBytes?: number): Promise<string[]> {
      const ids = await reserve(count)
      const freeSpace = await context.quota.freeSpace(owner, await driver.space())
      await driver.writeUploads(ids, pieces, { ...freeSpace, sizeBytes: sizeBytes ?? freeSpace.sizeBytes }, signal)
      return ids
    },
    async [Symbol.asyncDispose]() {
      for (const id of all) await scratch.discard(poolId, id)
    },
  }
}

export async function extractBackup(
  driver: PoolDriver,
  read: ReadForward,
  temporary: ReturnType<typeof temporaryFiles>,
): Promise<ArchivedFile[]> {
  const header = await driver.inspect(inspections.vma, undefined, read)
  if (header === undefined) throw new ApiError('verification_failed', 'This Proxmox backup is damaged.')
  const disks = header.devices.filter(({ name }) => name !== 'vmstate')
  const ids = await temporary.write(disks.length, piecesOfVma(read, header, disks), MAX_DISK_BYTES)
  return disks.map(({ name, sizeBytes }, index) => ({
    name,
    poolId: temporary.poolId,
    fileId: ids[index] ?? '',
    parts: [{ position: 0, sizeBytes }],
    isRawDisk: true,
  }))
}

async function filesInTar(driver: PoolDriver, poolId: string, fileId: string): Promise<ArchiveContent> {
  const file = { folder: 'uploads', id: fileId } as const
  const read = (position: number, length: number) => driver.readUpload(file, position, length)
  const descriptor = await descriptorIn(driver, read, await driver.sizeOfUpload(file))
  const members = besideDescriptor(await driver.inspect(inspections.tar, undefined, read))
  return { descriptor, files: members.map(({ name, ...part }) => ({ name, poolId, fileId, parts: [part] })) }
}

/**
 * Passes `use` the files of an uploaded archive. Those of a plain OVA are read in place; a compressed one is
 * decompressed first. The disks of a Proxmox backup are written to sparse files in one pass.
 */
export async function withArchivedFiles<T>(
  context: StorageContext,
  { id, projectId, config: { poolId, sizeBytes } }: StoredUpload,
  task: TaskContext,
  use: (content: ArchiveContent) => Promise<T>,
): Promise<T> {
  const driver = context.pools.filesOf(poolId)
  await using temporary = temporaryFiles(context, poolId, { projectId }, task)

  const extract = async (): Promise<ArchiveContent> => {
    const head = await driver.readUpload({ folder: 'uploads', id }, 0, 8)
    const isPacked = await isCompressed(async () => head)
    if (!isPacked && !isVma(new Bytes(head))) return await filesInTar(driver, poolId, id)
    task.log('Extracting the archive')
    const whole = contentOfParts(driver, { fileId: id, parts: [{ position: 0, sizeBytes }] })
    const stored = counted(whole, done => task.progress(done, sizeBytes, 'bytes'))
    await using content = streamReader(isPacked ? await driver.decompress(stored, task.signal) : stored)
    if (isVma(new Bytes(await content.read(0, 8))))
      return { files: await extractBackup(driver, content.read, temporary) }
    const [fileId = ''] = await temporary.write(1, asOneFile(chunksOf(content.read)))
    return await filesInTar(driver, poolId, fileId)
  }

  return await use(await extract())
}
