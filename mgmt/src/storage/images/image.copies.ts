import { createHash } from 'node:crypto'
import { Readable } from 'node:stream'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { counted } from '../../core/lib/counted.ts'
import { newId } from '../../core/lib/id.ts'
import { type Participant, sharedWork } from '../../core/lib/shared-work.ts'
import { withFreeName } from '../../core/store/own.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { refOf, refuseUsed, type StorageContext } from '../storage.context.ts'
import type { ImagePort } from '../storage.port.ts'
import { checkDeclaredSize, notReady } from '../storage.rules.ts'
import type { StoredImage } from '../storage.store.ts'
import { scratchFiles } from '../uploads/upload.scratch.ts'
import { copiesOf, placesOf, shownImage } from './image.copies.rules.ts'
import type { ImageContent, ImagePeers } from './image.peers.ts'
import type { ImageService } from './image.service.ts'

/** Copies images to other pools, so that each host can use those of all others. */
export interface ImageCopies extends Pick<ImagePort, 'bringImage'> {
  /** Copies an image to a pool that this host uses. */
  copy(imageId: string, poolId: string, requestor: Requestor): Promise<Task>
  /** Deletes the copy in a pool. The original stays. */
  removeCopy(imageId: string, poolId: string): Promise<void>
  /** The file of an image that is in a pool of this host. */
  content(imageId: string): Promise<ImageContent>
}

const CUT_OFF = 'The connection between the hosts was interrupted. Try again.'

/** The same bytes, with their checksum at the end. */
function hashed(body: Readable): ImageContent {
  const hash = createHash('sha256')
  let digest: string | undefined
  const pass = async function* () {
    for await (const bytes of body) {
      hash.update(bytes)
      yield bytes
    }
    digest = hash.digest('hex')
  }
  return { body: Readable.from(pass(), { objectMode: false }), sha256: () => digest }
}

export function createImageCopies(
  context: StorageContext,
  images: Pick<ImageService, 'adopt' | 'finishInterrupted'>,
  peers: ImagePeers | undefined,
): ImageCopies {
  const { core, pools, records } = context
  const scratch = scratchFiles(context)
  const share = sharedWork<string>()
  const isHere = ({ config }: StoredImage) => pools.ids().includes(config.poolId)

  const read = (image: StoredImage): ImageContent => {
    const { poolId, sizeBytes } = image.config
    return hashed(pools.filesOf(poolId).streamUpload({ folder: 'images', id: image.id }, 0, sizeBytes - 1))
  }

  /** From this host if it has the image, otherwise from the first other one that responds. */
  const open = async (from: readonly StoredImage[], signal: AbortSignal): Promise<ImageContent> => {
    const own = from.find(isHere)
    if (own !== undefined) return read(own)
    let reason: unknown = new ApiError('unavailable', 'No host has this image.')
    for (const { id, hostId } of from) {
      try {
        if (peers !== undefined) return await peers.open(hostId, id, signal)
      } catch (error) {
        signal.throwIfAborted()
        reason = error
      }
    }
    throw reason
  }

  const receive = async (original: StoredImage, poolId: string, { signal, progress }: Participant): Promise<string> => {
    const { sizeBytes } = original.config
    await pools.takesNew(poolId)
    const files = pools.filesOf(poolId)
    checkDeclaredSize(sizeBytes, [], await files.space())
    const fileId = await scratch.create(poolId)
    try {
      const { body, sha256 } = await open(await placesNow(original.id), signal)
      // It can fail before it is read, which would end the service. Reading then throws the same error.
      body.on('error', () => {})
      const arriving = counted(body, done => progress(done, sizeBytes))
      const { end, offset } = await files.appendUpload(fileId, 0, sizeBytes, arriving)
      signal.throwIfAborted()
      if (end === 'no-space') throw new ApiError('no_space', 'The pool is full. Free up space in it.')
      if (end !== 'complete' || offset !== sizeBytes) throw new ApiError('unavailable', CUT_OFF)
      if ((await files.hashUpload({ folder: 'uploads', id: fileId }, () => {}, signal)) !== sha256())
        throw new ApiError(
          'verification_failed',
          `The copy of "${original.name}" differs from the original. Try again.`,
        )
      return await adopt(original, poolId, fileId)
    } finally {
      await scratch.discard(poolId, fileId)
    }
  }

  const adopt = async (original: StoredImage, poolId: string, fileId: string): Promise<string> => {
    const { description, uploadId: _, poolId: _pool, copyOf: _copy, ...found } = original.config
    const id = newId()
    // A version that does not know copies shows it under this name.
    const name = `${original.name.slice(0, 49)}-${poolId.slice(-6)}`
    await withFreeName(name, id, async free => {
      const upload = { id: fileId, name: free, projectId: original.projectId, config: { poolId, description } }
      await images.adopt(id, upload, fileId, { ...found, copyOf: original.id })
    })
    if ((await records.images.get(original.id))?.phase === 'ready') {
      core.events.resource('images', original.id, 'updated')
      return id
    }
    await remove(await records.images.require(id))
    throw new ApiError('illegal_state', `"${original.name}" was deleted in the meantime.`)
  }

  /** The host that has the copy deletes it. */
  const remove = async (copy: StoredImage) => {
    const marked = await records.images.update(copy.id, { phase: 'deleting' }, undefined, { ofAnyHost: true })
    core.events.resource('images', shownImage(records.images, copy.id), 'updated')
    if (core.owns(marked)) await images.finishInterrupted(marked)
  }

  /** The original first. The cache may not have an image yet that was created a moment ago. */
  const placesNow = async (imageId: string): Promise<[StoredImage, ...StoredImage[]]> => {
    const [first, ...more] = placesOf(records.images, imageId)
    if (first !== undefined) return [first, ...more]
    const image = await records.images.require(imageId)
    if (image.phase !== 'ready') throw notReady(image.name)
    return [image]
  }

  const copyTo = async (image: StoredImage, poolId: string, task: Pick<TaskContext, 'signal' | 'log' | 'progress'>) => {
    task.log(`Copying the image "${image.name}"`)
    const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
    return await share(`${image.id}/${poolId}`, { signal: task.signal, progress }, as => receive(image, poolId, as))
  }

  const start = async (image: StoredImage, poolId: string, requestor: Requestor): Promise<Task> => {
    const { name } = await records.pools.require(poolId)
    const title = `Copy image ${image.name} to ${name}`
    const spec = { kind: 'image.copy', title, targets: [refOf('images', image)], requestor: requestor.name }
    return await core.tasks.start({ ...spec, cancellable: true }, async task => {
      await copyTo(image, poolId, task)
    })
  }

  const bringImage: ImageCopies['bringImage'] = async (imageId, task) => {
    const places = await placesNow(imageId)
    const existing = places.find(isHere)
    if (existing !== undefined) return existing.id
    const [image] = places
    if (task !== undefined) return await copyTo(image, pools.localId(), task)
    const running = core.tasks.holder(image.id)
    // It may be copied to another pool.
    if (running?.kind === 'image.copy') {
      await core.tasks.wait(running.id)
      return await bringImage(imageId)
    }
    const { id } = await start(image, pools.localId(), { name: 'system' })
    const { status, error } = await core.tasks.wait(id)
    if (status === 'succeeded') return await bringImage(imageId)
    throw new ApiError(
      'illegal_state',
      error?.message ?? `The image "${image.name}" was not copied to this host: the task was cancelled.`,
    )
  }

  return {
    bringImage,

    async copy(imageId, poolId, requestor) {
      const places = await placesNow(imageId)
      const [image] = places
      if (places.some(({ config }) => config.poolId === poolId))
        throw new ApiError('illegal_state', `"${image.name}" is already in this pool.`)
      pools.filesOf(poolId)
      await pools.takesNew(poolId)
      return await start(image, poolId, requestor)
    },

    async removeCopy(imageId, poolId) {
      const [image] = await placesNow(imageId)
      if (image.config.poolId === poolId)
        throw new ApiError(
          'illegal_state',
          `The original of "${image.name}" is in this pool. Delete the image instead.`,
        )
      const copy = copiesOf(records.images, image.id).find(({ config }) => config.poolId === poolId)
      if (copy === undefined) throw notFound('copy in the pool', poolId)
      refuseUsed(image.name, context.usage().usersOfImage(copy.id), 'Eject it from the CD drive first.')
      await remove(copy)
    },

    async content(imageId) {
      const image = await records.images.require(imageId)
      if (image.phase !== 'ready') throw notReady(image.name)
      return read(image)
    },
  }
}
