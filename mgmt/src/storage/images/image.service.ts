import { ApiError } from '../../core/api/errors.ts'
import { inProjectOf } from '../../core/api/project-id.ts'
import { oneByOne } from '../../core/lib/together.ts'
import { deleteUnlessDisputed } from '../disputed-files.ts'
import { publicUrl } from '../download/download.schema.ts'
import { refOf, refuseLocked, refuseUsed, type StorageContext, taskOn } from '../storage.context.ts'
import type { ImagePort } from '../storage.port.ts'
import { notReady } from '../storage.rules.ts'
import type { BootFirmware, Image, ImageKind } from '../storage.schema.ts'
import type { StoredImage, StoredUpload } from '../storage.store.ts'
import { copiesOf, placesOf, shownImage } from './image.copies.rules.ts'

/** Result of verifying an upload. */
export interface Verified {
  /** Size of the image's file. */
  sizeBytes: number
  /** Detected from the content, whatever the upload declared. */
  kind: ImageKind
  format: 'iso' | 'raw' | 'qcow2'
  virtualSizeBytes: number
  /** Of the uploaded file. */
  sha256: string
  /** Absent when it is not known. */
  bootFirmware?: BootFirmware[] | undefined
  /** The volume label of an ISO. */
  label?: string | undefined
  /** The original of a copy. */
  copyOf?: string
}

export interface ImageService extends Pick<ImagePort, 'imageForVm' | 'describeImage' | 'shownImage' | 'imageHere'> {
  /** The images of this host, except copies of other images. */
  list(): Promise<StoredImage[]>
  get(id: string): Promise<StoredImage>
  view(record: StoredImage): Image
  /** An image as another host last reported it, with its current copies and users, which all hosts know. */
  withCurrentUse(image: Image): Image
  update(
    id: string,
    change: { name?: string | undefined; description?: string | undefined },
    revision: number,
  ): Promise<StoredImage>
  remove(id: string, revision: number): Promise<void>
  /**
   * Creates an image from `fileId`: the file of an upload, or one converted from it. After a crash either the upload or
   * the image exists.
   */
  adopt(
    imageId: string,
    upload: Pick<StoredUpload, 'id' | 'name' | 'projectId'> & {
      config: Pick<StoredUpload['config'], 'poolId' | 'description' | 'source'>
    },
    fileId: string,
    found: Verified,
  ): Promise<void>
  /** Completes or reverts an interrupted `adopt` or deletion, depending on the existing files. */
  finishInterrupted(record: StoredImage): Promise<void>
  /** Deletes the copies on this host whose image was deleted on another one. Called periodically. */
  finishDeleted(): Promise<void>
}

export function createImageService(context: StorageContext): ImageService {
  const { core, pools } = context
  const { images, uploads } = context.records
  const changed = (id: string, change: 'created' | 'updated' | 'deleted') => core.events.resource('images', id, change)

  const usersOf = (id: string) => {
    const all = [id, ...copiesOf(images, id).map(copy => copy.id)].flatMap(each => context.usage().usersOfImage(each))
    return [...new Map(all.map(user => [user.id, user])).values()]
  }

  const forget = async ({ id, config }: StoredImage) => {
    for (const copy of copiesOf(images, id))
      await images.update(copy.id, { phase: 'deleting' }, undefined, { ofAnyHost: true }).catch(error => {
        // The image's host may have deleted it at the same moment.
        if (!(error instanceof ApiError && error.code === 'not_found')) throw error
      })
    const files = () => pools.filesOf(config.poolId).deleteImage(id)
    await deleteUnlessDisputed(context, id, { files, record: () => images.delete(id) })
    changed(id, 'deleted')
  }

  const finishInterrupted = async (record: StoredImage) => {
    if (record.phase === 'deleting') return await forget(record)
    const { uploadId, poolId } = record.config
    if (record.phase === 'creating') {
      const isThere = (await pools.filesOf(poolId).listImageIds()).includes(record.id)
      if (!isThere) {
        await images.delete(record.id)
        changed(record.id, 'deleted')
        return
      }
      await images.update(record.id, { phase: 'ready' })
      changed(record.id, 'created')
    }
    if ((await uploads.get(uploadId)) === undefined) return
    await pools.filesOf(poolId).deleteUpload(uploadId)
    await uploads.delete(uploadId)
    core.events.resource('uploads', uploadId, 'deleted')
  }

  const finishDeleted = () =>
    oneByOne([...images.all()].filter(core.owns), async copy => {
      if (copy.config.copyOf === undefined || copy.phase !== 'deleting') return
      // A VM may have had it inserted concurrently.
      if (context.usage().usersOfImage(copy.id).length > 0) return
      if (await pools.isOnline(copy.config.poolId)) await finishInterrupted(copy)
    })

  const describe = async (imageId: string) => {
    const { name, phase, config } = await images.require(imageId)
    if (phase !== 'ready') throw notReady(name)
    const { kind, virtualSizeBytes, bootFirmware, label } = config
    return { name, kind, virtualSizeBytes, bootFirmware, ...(label && { label }) }
  }
  const imageHere = (imageId: string) =>
    placesOf(images, imageId).find(({ config }) => pools.ids().includes(config.poolId))?.id ?? imageId

  const useOf = (id: string) => ({
    poolIds: placesOf(images, id).map(({ config }) => config.poolId),
    usedBy: usersOf(id),
  })

  return {
    finishInterrupted,
    withCurrentUse: image =>
      images.find(image.id) === undefined ? image : { ...image, state: { ...image.state, ...useOf(image.id) } },
    describeImage: describe,
    shownImage: id => shownImage(images, id),
    imageHere,
    get: id => images.require(id),
    list: async () => (await images.list()).filter(each => core.owns(each) && shownImage(images, each.id) === each.id),

    view: record => ({
      id: record.id,
      name: record.name,
      config: { description: record.config.description },
      state: {
        poolId: record.config.poolId,
        kind: record.config.kind,
        format: record.config.format,
        sizeBytes: record.config.sizeBytes,
        virtualSizeBytes: record.config.virtualSizeBytes,
        sha256: record.config.sha256,
        bootFirmware: record.config.bootFirmware,
        label: record.config.label,
        ...useOf(record.id),
        taskId: taskOn(context, record.id),
      },
      ...inProjectOf(record),
      createdAt: record.createdAt,
      updatedAt: record.updatedAt,
    }),

    async update(id, { name, description }, revision) {
      const current = await images.require(id)
      const config = description === undefined ? undefined : { ...current.config, description }
      const next = await images.update(id, { name, config }, revision)
      changed(id, 'updated')
      return next
    },

    async remove(id, revision) {
      const current = await images.require(id)
      refuseLocked(context, refOf('images', current))
      refuseUsed(current.name, usersOf(id), 'Eject it from the CD drive first.')
      await pools.usable(current.config.poolId)
      await forget(await images.update(id, { phase: 'deleting' }, revision))
      await finishDeleted()
    },

    finishDeleted,

    async adopt(imageId, upload, fileId, { label, ...found }) {
      const { poolId, description, source } = upload.config
      const sourceUrl = source && publicUrl(source.url)
      const config = {
        poolId,
        description,
        uploadId: upload.id,
        ...found,
        ...(label && { label }),
        ...(sourceUrl && { sourceUrl }),
      }
      const record = await images.create({
        id: imageId,
        name: upload.name,
        projectId: upload.projectId,
        config,
        phase: 'creating',
        hostId: core.hostId,
      })
      try {
        await pools.filesOf(poolId).promoteUpload(fileId, imageId)
      } finally {
        // In any case, the record is reconciled with the existing files.
        await finishInterrupted(record)
      }
    },

    async imageForVm(imageId) {
      const id = imageHere(imageId)
      const image = await describe(id)
      const { poolId } = (await images.require(id)).config
      return { ...image, path: pools.filesOf(poolId).imagePath(id) }
    },
  }
}
