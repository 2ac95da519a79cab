import type { FastifyRequest } from 'fastify'
import type { WebSocket } from 'ws'
import { z } from 'zod'
import { consumerOf } from '../../core/api/access.ts'
import { Id } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { closeWithError, pump } from '../../core/http/pump.ts'
import type { VmService } from '../vm.service.ts'

const Params = z.strictObject({ id: Id })

/** Bytes that a client may send before its console is open. */
const MAX_EARLY = 64 * 1024

/**
 * Consoles as WebSockets. A console that cannot be opened is accepted and closed with a reason, because a browser does
 * not expose the response to a refused upgrade to scripts.
 */
export function consoleRoutes(service: VmService): Routes {
  const connect = async (socket: WebSocket, request: FastifyRequest, which: 'vnc' | 'serial') => {
    // Checked by the route's schema before the upgrade.
    const { id } = Params.parse(request.params)
    const closed = new AbortController()
    const early: Buffer[] = []
    let earlyBytes = 0
    const keepEarly = (data: Buffer) => {
      earlyBytes += data.length
      if (earlyBytes > MAX_EARLY) socket.terminate()
      else early.push(data)
    }
    socket.on('message', keepEarly)
    socket.once('close', () => closed.abort())
    socket.on('error', () => closed.abort())
    try {
      const stream = await service.openConsole(id, which, closed.signal, consumerOf(request))
      if (closed.signal.aborted) return void stream.destroy()
      socket.off('message', keepEarly)
      for (const data of early) stream.write(data)
      pump(socket, stream, () => request.stillAllowed())
    } catch (error) {
      if (!(error instanceof ApiError) && !closed.signal.aborted)
        request.log.error({ err: error, reqId: request.id }, 'console failed')
      request.noteRefusal?.(error)
      closeWithError(socket, error, 'The console could not be opened. Check the host log.')
    }
  }

  return api => {
    const { socket } = operationsOf(api, 'vms')

    for (const [which, operationId, summary] of [
      ['vnc', 'openVncConsole', 'Graphical console of a VM: RFB over a WebSocket'],
      [
        'serial',
        'openSerialConsole',
        'Serial console of a VM: raw bytes over a WebSocket, starting with recent output',
      ],
    ] as const) {
      socket(`GET /vms/:id/console/${which}`, {
        operationId,
        summary,
        params: Params,
        permission: 'vms:console',
        sites: 'open',
        members: 'resource',
        audit: `vm.console.${which}`,
        run: (client, request) => connect(client, request, which),
      })
    }
  }
}
