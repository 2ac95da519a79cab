import type { Image, Task, TaskAccepted, Upload } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { ApiFailure, toFailure } from '../../../api/errors.ts'
import { hashFile } from '../../../api/hash.ts'
import { queries } from '../../../api/queries.ts'
import { queryClient } from '../../../api/query-client.ts'
import { isOpen } from '../../../api/task-state.ts'
import { sendFile, type UploadProgress } from '../../../api/upload.ts'
import { createStore } from '../../../stores/create-store.ts'
import { showToast } from '../../../stores/toast.ts'
import { rememberFile } from './remembered.ts'
import { fingerprint, isActive, type UploadItem } from './upload-items.ts'

/** Uploads of this window. Outside of any component, because they continue while the user visits other pages. */
export const uploadStore = createStore<readonly UploadItem[]>([])

export type NewUpload = Pick<UploadItem, 'file' | 'name' | 'kind' | 'poolId'> & {
  /** The unfinished upload that it continues. */
  continues: Upload | undefined
  vm?: UploadItem['vm']
}

/** More parallel uploads would only share the same bandwidth. */
const MAX_CONCURRENT = 2
const TASK_POLL_MS = 1500
const controllers = new Map<number, AbortController>()
let nextKey = 1

function patch(key: number, values: Partial<UploadItem>): void {
  uploadStore.set(items => items.map(item => (item.key === key ? { ...item, ...values } : item)))
}

const find = (key: number) => uploadStore.get().find(item => item.key === key)

/** The browser asks before it closes a window with active uploads. */
function guard(event: BeforeUnloadEvent): void {
  if (uploadStore.get().some(isActive)) event.preventDefault()
}

async function announced(item: UploadItem): Promise<Upload> {
  if (item.uploadId !== null) return api('GET', '/uploads/{id}', { params: { id: item.uploadId } })
  const { name, kind, file, poolId } = item
  const upload = await api('POST', '/uploads', {
    body: { name, kind, sizeBytes: file.size, ...(poolId !== null && { poolId }) },
    idempotencyKey: crypto.randomUUID(),
  })
  patch(item.key, { uploadId: upload.id })
  rememberFile(upload.id, fingerprint(file))
  return upload
}

/** Waits until the image was verified, converted if necessary, and added to the pool. */
async function finished(taskId: string, onProgress: (task: Task) => void = () => {}): Promise<Task> {
  for (;;) {
    const task = await api('GET', '/tasks/{id}', { params: { id: taskId } })
    onProgress(task)
    if (!isOpen(task)) return task
    await new Promise(resolve => setTimeout(resolve, TASK_POLL_MS))
  }
}

async function imageOf(accepted: TaskAccepted, name: string): Promise<Image | undefined> {
  await queryClient.invalidateQueries({ queryKey: ['images'] })
  void queryClient.invalidateQueries({ queryKey: ['uploads'] })
  const images = await queryClient.fetchQuery(queries.images())
  return images.find(image => image.id === accepted.resourceId || image.name === name)
}

async function send(item: UploadItem, signal: AbortSignal): Promise<void> {
  const upload = await announced(item)
  signal.throwIfAborted()
  const { vm } = item
  const expected = vm === null ? hashFile(item.file, signal) : null
  const finish =
    vm === null ? undefined : () => api('POST', '/vms/actions/import', { body: { ...vm, uploadId: upload.id }, signal })
  const show = ({ phase, sent, rate }: UploadProgress) => patch(item.key, { phase, sent, rate })
  const accepted = await sendFile(upload, item.file, signal, show, finish)
  const task = await finished(accepted.taskId, task => patch(item.key, { task }))
  if (task.status !== 'succeeded') {
    const message = task.error?.message ?? 'Cancelled during verification.'
    const isRefused = task.error?.code === 'verification_failed'
    throw new ApiFailure(0, { code: isRefused ? 'verification_failed' : 'unexpected', message })
  }
  rememberFile(upload.id, null)
  if (vm !== null) {
    void queryClient.invalidateQueries({ queryKey: ['vms'] })
    dismissUpload(item.key)
    return showToast({ tone: 'ok', title: `${vm.name ?? item.name} was imported` })
  }
  const image = await imageOf(accepted, item.name)
  const sha256 = await expected
  // A continued upload may have been started with another file of the same name and size.
  if (image && sha256 !== null && image.state.sha256 !== sha256) {
    const message = 'The image’s SHA-256 checksum does not match this file. Delete the image and upload the file again.'
    throw new ApiFailure(0, { code: 'verification_failed', message })
  }
  patch(item.key, { phase: 'done', imageId: image?.id ?? null })
  showToast({ tone: 'ok', title: `Image ${item.name} is ready` })
}

async function work(item: UploadItem): Promise<void> {
  const controller = new AbortController()
  controllers.set(item.key, controller)
  patch(item.key, { phase: 'sending', problem: null, rate: null })
  try {
    await send(item, controller.signal)
  } catch (error) {
    // Paused or cancelled: the caller has already set the state.
    if (!controller.signal.aborted) {
      const { message, requestId, code } = toFailure(error)
      const uploadId = find(item.key)?.uploadId ?? null
      // The sent data belongs to a file that no longer exists, or was deleted to free space for VMs.
      if ((code === 'file_changed' || code === 'no_space') && uploadId !== null) {
        await discardUpload(uploadId)
        patch(item.key, { uploadId: null, sent: 0 })
      }
      const isFinal = code === 'file_changed' || code === 'verification_failed'
      patch(item.key, { phase: 'failed', problem: { message, requestId, isFinal } })
    }
  } finally {
    controllers.delete(item.key)
    pump()
  }
}

function pump(): void {
  while (controllers.size < MAX_CONCURRENT) {
    const next = uploadStore.get().find(item => item.phase === 'queued' && !controllers.has(item.key))
    if (!next) return
    void work(next)
  }
}

/** Starts or continues uploads. */
export function startUploads(uploads: readonly NewUpload[]): void {
  window.addEventListener('beforeunload', guard)
  const items = uploads.map(
    ({ file, name, kind, poolId, continues, vm = null }): UploadItem => ({
      key: nextKey++,
      file,
      name: continues?.name ?? name,
      kind: continues?.kind ?? kind,
      poolId,
      uploadId: continues?.id ?? null,
      phase: 'queued',
      sent: continues?.offset ?? 0,
      rate: null,
      problem: null,
      task: null,
      vm,
      imageId: null,
    }),
  )
  uploadStore.set(current => [...current, ...items])
  pump()
}

/** Pauses an upload; the service keeps the sent data. */
export function pauseUpload(key: number): void {
  patch(key, { phase: 'paused', rate: null })
  controllers.get(key)?.abort()
}

/** Continues after a pause or a failure. */
export function resumeUpload(key: number): void {
  patch(key, { phase: 'queued', problem: null, task: null })
  pump()
}

/** Cancels an upload and deletes the sent data. */
export async function cancelUpload(key: number): Promise<void> {
  const item = find(key)
  if (!item) return
  controllers.get(key)?.abort()
  uploadStore.set(items => items.filter(each => each.key !== key))
  if (item.task !== null && isOpen(item.task)) {
    const { id } = item.task
    // It may have ended in the meantime: then there is nothing to cancel, and no upload any more.
    await api('POST', '/tasks/{id}/actions/cancel', { params: { id } }).catch(() => {})
    await finished(id).catch(() => {})
  }
  if (item.uploadId !== null) await discardUpload(item.uploadId)
}

/** Removes a finished upload from the list. */
export function dismissUpload(key: number): void {
  uploadStore.set(items => items.filter(item => item.key !== key))
}

/** Deletes an unfinished upload from the service. */
export async function discardUpload(uploadId: string): Promise<void> {
  rememberFile(uploadId, null)
  try {
    await api('DELETE', '/uploads/{id}', { params: { id: uploadId } })
  } catch (error) {
    const failure = toFailure(error)
    if (failure.code !== 'not_found') {
      showToast({
        tone: 'bad',
        title: 'Discard upload: failed',
        message: failure.message,
        requestId: failure.requestId,
      })
    }
  }
  void queryClient.invalidateQueries({ queryKey: ['uploads'] })
}
