import { api, getTagged } from '../../api/client.ts'
import type { Image, ImageImport, TaskAccepted, Upload } from '../../api/types.ts'

/** Changes to images. All throw `ApiFailure`. */
export const imageApi = {
  /** Reads the newest ETag first, because the form contains everything that can be changed. */
  update: async (id: string, body: { name?: string; description?: string }) => {
    const { etag } = await getTagged<Image>(`/images/${id}`)
    return api<Image>('PATCH', `/images/${id}`, { body, ifMatch: etag })
  },
  /** The host downloads it. */
  import: (body: Partial<ImageImport>, idempotencyKey: string) =>
    api<TaskAccepted>('POST', '/images/actions/import', { body, idempotencyKey }),
  resume: (uploadId: string) => api<TaskAccepted>('POST', `/uploads/${uploadId}/actions/resume`, { body: {} }),
  /** This also deletes the downloaded part. */
  cancelDownload: async ({ id, download }: Upload) => {
    const taskId = download?.taskId ?? null
    await (taskId === null
      ? api<void>('DELETE', `/uploads/${id}`)
      : api<unknown>('POST', `/tasks/${taskId}/actions/cancel`, { body: {} }))
  },
  copy: (id: string, poolId: string) => api<TaskAccepted>('POST', `/images/${id}/actions/copy`, { body: { poolId } }),
  removeCopy: (id: string, poolId: string) =>
    api<unknown>('POST', `/images/${id}/actions/remove-copy`, { body: { poolId } }),
  delete: (id: string) => api<unknown>('DELETE', `/images/${id}`, { ifMatch: '*' }),
}

/** Why an image cannot be deleted, naming its users; null when it can. */
export function whyNotDelete(image: Pick<Image, 'state'>): string | null {
  const { usedBy, taskId } = image.state
  if (taskId !== null) return 'A task is in progress'
  if (usedBy.length === 0) return null
  const names = usedBy.slice(0, 3).map(user => user.name)
  const more = usedBy.length > 3 ? ` and ${usedBy.length - 3} more` : ''
  return `In use by ${names.join(', ')}${more}: eject it there first`
}
