import type { Image, ImageImport, Upload } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'

/** Changes to images. All throw `ApiFailure`. */
export const imageApi = {
  /** The host downloads it. */
  import: (body: ImageImport, idempotencyKey: string) =>
    api('POST', '/images/actions/import', { body, idempotencyKey }),
  resume: (uploadId: string) => api('POST', '/uploads/{id}/actions/resume', { params: { id: uploadId } }),
  /** This also deletes the downloaded part. */
  cancelDownload: async ({ id, download }: Upload) => {
    const taskId = download?.taskId ?? null
    await (taskId === null
      ? api('DELETE', '/uploads/{id}', { params: { id } })
      : api('POST', '/tasks/{id}/actions/cancel', { params: { id: taskId } }))
  },
  copy: (id: string, poolId: string) => api('POST', '/images/{id}/actions/copy', { params: { id }, body: { poolId } }),
  removeCopy: (id: string, poolId: string) =>
    api('POST', '/images/{id}/actions/remove-copy', { params: { id }, body: { poolId } }),
  delete: (id: string) => api('DELETE', '/images/{id}', { params: { id }, ifMatch: '*' }),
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
