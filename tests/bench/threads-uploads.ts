import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:http2'
import type { Upload } from '../../mgmt/src/storage/storage.schema.ts'
import type { ApiClient } from '../lib/api.ts'
import { taskDone } from '../lib/tasks.ts'
import type { Accepted } from '../system/backup-requests.ts'
import { sized } from './scale.ts'
import { type Cost, costPerGiB, type Processes, usageDuring } from './thread-usage.ts'

const SIZES = sized<[number, number]>([32, 224], [1, 8])
/** As the UI and `lqx` send them. */
const PIECE_BYTES = 8 * 2 ** 20

/** As a browser does. */
export async function sendByHttp2(api: ApiClient, id: string, bytes: Buffer): Promise<void> {
  const { ca, checkServerIdentity } = api.pinned.agent.options
  const session = connect(api.url, { ca, checkServerIdentity })
  try {
    for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
      const request = session.request({
        ':method': 'PATCH',
        ':path': `/api/v1/uploads/${id}`,
        ...api.credentials(),
        'x-csrf-token': api.csrf,
        'content-type': 'application/octet-stream',
        'upload-offset': at,
      })
      const [headers] = await once(request.end(bytes.subarray(at, at + PIECE_BYTES)).resume(), 'response')
      if (headers[':status'] !== 204) throw new Error(`upload at ${at}: ${headers[':status']}`)
    }
  } finally {
    session.destroy()
  }
}

/** From the first byte until the image is verified. */
export const costOfUploads = (api: ApiClient, send: typeof sendByHttp2, processes: Processes): Promise<Cost> =>
  costPerGiB(SIZES, async mib => {
    const bytes = randomBytes(mib * 2 ** 20).fill(0, 0, 2 ** 16)
    const sha256 = hash('sha256', bytes)
    const upload = { name: `upload-${sha256.slice(0, 8)}`, kind: 'disk', sizeBytes: bytes.length, sha256 }
    const { id } = await api.post<Upload>('/api/v1/uploads', upload)
    let imageId = ''
    const usage = await usageDuring(processes, async () => {
      await send(api, id, bytes)
      const accepted = await api.post<Accepted>(`/api/v1/uploads/${id}/actions/complete`)
      imageId = accepted.resourceId
      await taskDone(api, accepted, 600_000)
    })
    await api.change('DELETE', `/api/v1/images/${imageId}`)
    return usage
  })
