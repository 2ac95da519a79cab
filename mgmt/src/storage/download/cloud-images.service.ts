import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { type InProject, isSameProject } from '../../core/api/project-id.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { repeatEvery } from '../../core/lib/repeat.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { type StorageContext, taskOn } from '../storage.context.ts'
import type { CloudImagePort } from '../storage.port.ts'
import type { UploadService } from '../uploads/upload.service.ts'
import type { CloudImage } from './cloud-images.schema.ts'
import { publicUrl } from './download.schema.ts'
import type { DownloadService } from './download.service.ts'

type Wanted = CloudImage & InProject

const PROGRESS_MS = 1000

/** Downloads an image of the catalogue for the first VM that needs it. */
export function createCloudImages(
  context: StorageContext,
  uploads: Pick<UploadService, 'remove'>,
  downloads: DownloadService,
): CloudImagePort {
  const { core, records, pools } = context
  const inTurn = inTurns()

  const entryNamed = async (name: string, { projectId }: InProject): Promise<Wanted> => {
    const all = await downloads.catalogue()
    const entry = all.find(each => each.name.toLowerCase() === name.toLowerCase())
    if (entry !== undefined) return { ...entry, projectId }
    const names = all.map(each => each.name).join(', ')
    throw invalidField('cloudImage', `There is no cloud image named "${name}". Choose one of ${names}.`)
  }

  const imageOf = async (wanted: Wanted) =>
    (await records.images.list())
      .filter(each => each.phase === 'ready' && each.config.copyOf === undefined && isSameProject(each, wanted))
      .sort((a, b) => b.createdAt.localeCompare(a.createdAt))
      .find(({ config }) => config.sourceUrl === publicUrl(wanted.url))?.id

  const uploadOf = async (wanted: Wanted) =>
    (await records.uploads.list()).find(
      each => each.config.source?.url === wanted.url && !each.config.source.vm && isSameProject(each, wanted),
    )

  const freeName = async (wanted: Wanted) => {
    const all = [...(await records.images.list()), ...(await records.uploads.list())]
    const taken = new Set(all.filter(each => isSameProject(each, wanted)).map(({ name }) => name.toLowerCase()))
    let { name } = wanted
    for (let number = 2; taken.has(name.toLowerCase()); number++) name = `${wanted.name.slice(0, 58)}-${number}`
    return name
  }

  /** The id of the task that downloads it: one that is running, one that is resumed, or a new one. */
  const downloadOf = async (wanted: Wanted, by: Requestor): Promise<string | undefined> => {
    // In this order, because a finished download becomes an image before its upload is deleted.
    const upload = await uploadOf(wanted)
    if (await imageOf(wanted)) return undefined
    if (upload !== undefined) return taskOn(context, upload.id) ?? (await downloads.resume(upload.id, by)).task.id
    return (await downloads.begin({ ...wanted, name: await freeName(wanted), description: wanted.title }, by)).task.id
  }

  /** Waits for a download, and shows its progress as that of `task`. Resolves with its error. */
  const follow = async (downloadId: string, wanted: Wanted, task: TaskContext) => {
    task.log(`Downloading ${wanted.title} from ${new URL(wanted.url).host}`)
    using _progress = repeatEvery(PROGRESS_MS, async () => {
      const { id, config } = (await uploadOf(wanted)) ?? {}
      if (id && config?.sizeBytes)
        task.progress(await pools.filesOf(config.poolId).uploadOffset(id), config.sizeBytes, 'bytes')
    })
    return (await core.tasks.wait(downloadId, task.signal)).error
  }

  return {
    find: async (name, project) => await imageOf(await entryNamed(name, project)),
    async obtain(name, project, by, task) {
      const wanted = await entryNamed(name, project)
      const downloadId = await inTurn(() => downloadOf(wanted, by))
      const error = downloadId === undefined ? null : await follow(downloadId, wanted, task)
      const imageId = await imageOf(wanted)
      if (imageId === undefined)
        throw new ApiError(
          'unavailable',
          `${wanted.title} was not downloaded. ${error?.message ?? 'Its download was cancelled.'}`,
        )
      // Another host has downloaded it at the same time, and has taken the name first.
      if (error !== null)
        await inTurn(async () => {
          const needless = await uploadOf(wanted)
          if (needless !== undefined) await uploads.remove(needless.id)
        })
      return imageId
    },
  }
}
