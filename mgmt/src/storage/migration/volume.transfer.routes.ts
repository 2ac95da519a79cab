import type { IncomingHttpHeaders } from 'node:http'
import { Readable } from 'node:stream'
import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Api, Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { BYTES, endWithResponse, streamBodies } from '../../core/api/stream-body.ts'
import { LayerHeader, ReceivedLayer, ReceivedVolume } from './transfer.rules.ts'
import type { VolumeTransfers } from './volume.transfer.ts'

const MAX_BYTES = 2 ** 46
/** Streamed, and only described for the API documentation. */
const Bytes = z.unknown().meta({ type: 'string', format: 'binary' })

function bytesOf({ body, headers }: { body: unknown; headers: IncomingHttpHeaders }): [length: number, body: Readable] {
  const length = Number(headers['content-length'])
  if (!(body instanceof Readable) || !(length > 0))
    throw new ApiError('unsupported_media_type', `Send the bytes as ${BYTES}, with their number.`)
  endWithResponse(body)
  return [length, body]
}

/** Receives the disks of VMs that migrate from hosts with earlier versions. */
export function volumeTransferRoutes(transfers: Pick<VolumeTransfers, 'receive' | 'receiveLayer'>): Routes {
  const receive = (api: Api) => {
    const { route } = operationsOf(api, 'pools')

    streamBodies(api)
    route('PUT /pools/:id/volumes/:volumeId', {
      operationId: 'receiveVolume',
      summary: 'Receive a volume whose VM moves here',
      description:
        'Hosts of a cluster send this to each other. It is refused for volumes that are not being moved to this pool.',
      params: z.strictObject({ id: Id, volumeId: Id }),
      query: z.strictObject({
        fillBytes: z.coerce.number().int().min(0).optional().meta({
          description: 'the volume is sent empty, and the running VM writes this much to it while it moves',
        }),
      }),
      consumes: [BYTES],
      body: Bytes,
      response: ReceivedVolume,
      permission: 'storage:write',
      sites: 'closed',
      audit: 'volume.receive',
      bodyLimit: MAX_BYTES,
      run: ({ id, volumeId, query, request }) => transfers.receive(id, volumeId, ...bytesOf(request), query.fillBytes),
    })
    route('PUT /pools/:id/volumes/:volumeId/layers', {
      operationId: 'receiveVolumeLayer',
      summary: 'Receive a layer of a volume whose VM migrates here with its snapshots',
      description:
        'Hosts of a cluster send this to each other. It is refused for volumes that are not being moved to this pool.',
      params: z.strictObject({ id: Id, volumeId: Id }),
      query: LayerHeader,
      consumes: [BYTES],
      body: Bytes,
      response: ReceivedLayer,
      permission: 'storage:write',
      sites: 'closed',
      audit: 'volume.receive',
      bodyLimit: MAX_BYTES,
      run: ({ id, volumeId, query, request }) => transfers.receiveLayer(id, volumeId, ...bytesOf(request), query),
    })
  }
  return async api => {
    await api.register(async (scope: Api) => receive(scope))
  }
}
