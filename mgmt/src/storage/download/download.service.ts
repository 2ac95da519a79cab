import type { Readable } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import type { ArchivePort } from '../archive/archive.port.ts'
import { DESCRIBE_MS, descriptorInStream, outOfReach } from '../archive/descriptor.ts'
import { streamReader } from '../archive/streams.ts'
import type { VmDescriptor } from '../content/exported-vm.rules.ts'
import type { ImageService } from '../images/image.service.ts'
import { refOf, refuseLocked, type StorageContext } from '../storage.context.ts'
import type { PoolDriver } from '../storage.driver.ts'
import type { StoredUpload } from '../storage.store.ts'
import { createUploadEnd } from '../uploads/upload.end.ts'
import type { UploadService } from '../uploads/upload.service.ts'
import { hashUpload } from '../uploads/upload.verify.ts'
import { parseChecksum } from './checksum.rules.ts'
import type { CloudImage } from './cloud-images.schema.ts'
import { CLOUD_IMAGES } from './cloud-images.ts'
import type { DownloadClient, DownloadOptions } from './download.client.ts'
import { createReceiver } from './download.receive.ts'
import { DownloadSettings, type ImageImport, redactedUrl } from './download.schema.ts'

export interface DownloadService {
  describeUrl: ArchivePort['describeUrl']
  archive: ArchivePort['download']
  /** Resumes the downloads that were running when the service stopped, each as soon as its pool and the store work. */
  start(): Promise<void>
  begin(input: ImageImport, requestor: Requestor): Promise<{ task: Task; imageId: string }>
  /** Resumes a failed download. */
  resume(uploadId: string, requestor: Requestor): Promise<{ task: Task; imageId: string }>
  catalogue(): Promise<CloudImage[]>
  /** The revision is 0 until a user changes the settings. */
  settings(): Promise<{ settings: DownloadSettings; revision: number }>
  /** Throws `etag_mismatch`. */
  change(settings: DownloadSettings, revision: number): Promise<DownloadSettings>
}

const settingsRecord = defineRecord({ key: 'settings/downloads', schema: DownloadSettings, scope: 'installation' })

/** Reads the descriptor of an exported VM on a web server. Disks before it are skipped where the server allows it. */
async function descriptorAt(
  client: DownloadClient,
  url: string,
  options: Omit<DownloadOptions, 'signal'>,
  driver: Pick<PoolDriver, 'decompress' | 'inspect'>,
): Promise<VmDescriptor> {
  const signal = AbortSignal.timeout(DESCRIBE_MS)
  const bodies: Readable[] = []
  const open = async (from: number) => {
    const request = { ...options, signal, from, version: undefined, onBytes: () => {} }
    const { body, position } = await client.open(url, request)
    bodies.push(body)
    return { chunks: body, position }
  }
  const { read } = streamReader((await open(0)).chunks, open)
  try {
    return await descriptorInStream(read, driver, signal)
  } catch (error) {
    throw signal.aborted ? outOfReach('Download the file, and import it from your computer.') : error
  } finally {
    for (const body of bodies) body.destroy()
  }
}

/** Images that the host downloads: uploads that the service itself sends. */
export function createDownloadService(
  context: StorageContext,
  uploads: UploadService,
  images: ImageService,
  client: DownloadClient,
): DownloadService {
  const { core, pools, records } = context
  const stored = openSingleton(core.store, settingsRecord)
  const readSettings: DownloadService['settings'] = async () => {
    const entry = await stored.get()
    return { settings: entry?.value ?? { allowPrivateAddresses: false }, revision: entry?.revision ?? 0 }
  }
  const { forget, finish } = createUploadEnd(context, images)
  const allowPrivate = async () => (await readSettings()).settings.allowPrivateAddresses
  const receive = createReceiver(context, client, allowPrivate)

  /** Creates a VM from a complete archive. */
  const createVm = async (record: StoredUpload, vm: Record<string, unknown>, task: TaskContext) => {
    const { id, config } = record
    const driver = pools.filesOf(config.poolId)
    await hashUpload(driver, { folder: 'uploads', id }, { ...config, sha512: config.source?.sha512 }, task)
    // The import is a task of its own, which uses the upload too.
    task.unlock()
    task.log('Creating the VM')
    const requestor = { name: config.source?.requestor ?? 'system' }
    const { error } = await core.tasks.wait((await context.imports().importArchive(id, vm, requestor)).id)
    if (error !== null) throw new ApiError('illegal_state', error.message)
  }

  const run = async (uploadId: string, imageId: string, shouldRetry: boolean, task: TaskContext) => {
    try {
      const record = await receive(uploadId, shouldRetry, task)
      const vm = record.config.source?.vm
      if (vm === undefined) await finish(record, imageId, task)
      else await createVm(record, vm, task)
    } catch (error) {
      const record = await records.uploads.get(uploadId)
      if (record === undefined) throw error
      const offset = await pools.filesOf(record.config.poolId).uploadOffset(uploadId)
      const isPartial = offset === 0 || offset !== record.config.sizeBytes
      const isStopping = task.signal.aborted && task.signal.reason !== CANCELLED
      const code = error instanceof ApiError ? error.code : undefined
      const isUseless =
        offset === 0 ||
        code === 'verification_failed' ||
        ((code === 'no_space' || code === 'quota_exceeded') && isPartial)
      if (task.signal.reason === CANCELLED || (isUseless && !isStopping)) await forget(record)
      throw error
    }
  }

  /** `shouldRetry`: the download has worked before, so an unresponsive server is retried. */
  const follow = async (record: StoredUpload, requestor: string, shouldRetry: boolean) => {
    const { source } = record.config
    if (source === undefined) throw new ApiError('illegal_state', `"${record.name}" is an upload, not a download.`)
    const { imageId, url, vm } = source
    const image = { kind: 'images', id: imageId, name: record.name } as const
    const what =
      vm === undefined
        ? { kind: 'image.import', title: `Download image ${record.name}`, targets: [refOf('uploads', record), image] }
        : { kind: 'vm.download', title: `Download VM ${record.name}`, targets: [refOf('uploads', record)] }
    const task = await core.tasks.start({ ...what, requestor, cancellable: true }, async task => {
      task.log(`From ${redactedUrl(url)}`)
      await run(record.id, imageId, shouldRetry, task)
    })
    return { task, imageId }
  }

  const resumption = core.workers.addKeyed('interrupted-downloads', {
    title: 'Resuming interrupted downloads',
    alert: false,
    mayHang: true,
    async run(id) {
      const { source, poolId } = (await records.uploads.get(id))?.config ?? {}
      if (source === undefined || poolId === undefined || core.tasks.holder(id) !== undefined) return
      await pools.usable(poolId)
      // Without quorum, the task would fail, and only a user could resume it.
      const record = await records.uploads.update(id, ({ config }) => ({ config }))
      await follow(record, source.requestor, true)
    },
  })

  const begin = async (
    { name, projectId, url, checksum, checksumUrl, poolId, description }: ImageImport,
    requestor: Requestor,
    vm?: Record<string, unknown>,
  ) => {
    const known = checksum === undefined ? undefined : parseChecksum(checksum)
    const source = {
      url,
      checksumUrl: checksumUrl ?? null,
      version: null,
      imageId: newId(),
      requestor: requestor.name,
      ...(vm && { vm }),
    }
    const record = await uploads.announce(
      {
        name,
        projectId,
        sizeBytes: 0,
        poolId,
        description,
        ...(known?.algorithm === 'sha256' && { sha256: known.digest }),
      },
      { ...source, sha512: known?.algorithm === 'sha512' ? known.digest : null },
    )
    return await follow(record, requestor.name, false)
  }

  return {
    settings: readSettings,
    async catalogue() {
      const { cloudImages = [] } = (await readSettings()).settings
      return cloudImages.length > 0 ? cloudImages : [...CLOUD_IMAGES]
    },
    async change(wanted, revision) {
      const settings = { ...(await readSettings()).settings, ...wanted }
      if ((await stored.put(settings, revision)) === undefined) throw changedMeanwhile()
      return settings
    },

    async start() {
      const unfinished = (await records.uploads.list()).filter(({ hostId }) => hostId === core.hostId)
      await Promise.allSettled(unfinished.map(({ id }) => resumption.run(id)))
    },

    begin: (input, requestor) => begin(input, requestor),
    describeUrl: async url =>
      await descriptorAt(client, url, { allowPrivate: await allowPrivate() }, pools.filesOf(pools.localId())),
    archive: async (source, vm, requestor) => (await begin({ ...source, description: '' }, requestor, vm)).task,

    async resume(uploadId, requestor) {
      const record = await records.uploads.require(uploadId)
      refuseLocked(context, refOf('uploads', record))
      await pools.usable(record.config.poolId)
      return await follow(record, requestor.name, true)
    },
  }
}
