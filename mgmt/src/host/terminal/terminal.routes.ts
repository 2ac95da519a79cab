import { once } from 'node:events'
import type { FastifyRequest } from 'fastify'
import type { WebSocket } from 'ws'
import type { AccountsPort } from '../../auth/accounts.port.ts'
import { IdParams } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { outcomeOf } from '../../core/http/audit-hook.ts'
import { closeWithError, pump } from '../../core/http/pump.ts'
import { HostTerminal, TerminalMessage } from './terminal.schema.ts'
import type { TerminalService } from './terminal.service.ts'

const FIRST_MESSAGE_MS = 30_000

/** The parser's own error would quote the password. */
function messageIn(text: string): TerminalMessage | undefined {
  try {
    return TerminalMessage.parse(JSON.parse(text))
  } catch {
    return undefined
  }
}

async function firstMessage(socket: WebSocket): Promise<TerminalMessage> {
  const [data] = await once(socket, 'message', { signal: AbortSignal.timeout(FIRST_MESSAGE_MS) }).catch(() => [''])
  const message = messageIn(String(data))
  if (message === undefined) throw new ApiError('invalid_request', 'Send the password, columns and rows as JSON first.')
  return message
}

/** `/hosts/{id}/terminal`. The password is sent inside the WebSocket, so it opens exactly one shell. */
export function terminalRoutes(service: TerminalService, accounts: () => AccountsPort): Routes {
  const connect = async (socket: WebSocket, request: FastifyRequest) => {
    const { id } = IdParams.parse(request.params)
    const { principal } = request
    const entry = {
      who: principal?.name ?? '',
      from: request.callerAddress,
      target: `hosts/${id}`,
      requestId: request.id,
    }
    const audit = (step: string, status = 200) =>
      accounts().audit({ ...entry, action: `host.terminal.${step}`, status, outcome: outcomeOf(status) })
    const tryAudit = (step: string, status?: number) => {
      try {
        audit(step, status)
      } catch (err) {
        request.log.error({ err, step, requestId: request.id }, 'audit record was not written')
      }
    }
    try {
      service.admit(id, principal)
      const { password, ...size } = await firstMessage(socket)
      await accounts().confirm(request, password, 'open the terminal')
      if (socket.readyState !== socket.OPEN) return
      // No shell opens without its record.
      audit('open')
      const { stream, touch, setSize } = service.open(size)
      stream.once('close', () => tryAudit('close'))
      socket.on('message', touch)
      pump(socket, stream, () => request.stillAllowed(), {
        ended: 'The shell has ended.',
        onText: text => setSize(messageIn(text) ?? size),
      })
    } catch (error) {
      if (!(error instanceof ApiError)) request.log.error({ err: error, reqId: request.id }, 'terminal failed')
      tryAudit('open', error instanceof ApiError ? error.status : 500)
      closeWithError(socket, error, 'The terminal could not be opened. Check the host log.')
    }
  }

  return api => {
    const { route, socket } = operationsOf(api, 'hosts')

    route('GET /hosts/:id/terminal', {
      operationId: 'getHostTerminal',
      summary: 'Get whether the terminal of a host is enabled',
      response: HostTerminal,
      permission: 'settings:read',
      sites: 'closed',
      run: ({ id }) => ({ enabled: service.isEnabled(id) }),
    })

    socket('GET /hosts/:id/terminal/shell', {
      operationId: 'openHostTerminal',
      summary: 'Root shell of a host over a WebSocket, for the session of an administrator',
      description:
        'Binary frames carry input and output. A text frame sets the size, as in `{"columns":80,"rows":24}`; the first one also has the `password` of the user.',
      permission: 'settings:write',
      sites: 'closed',
      audit: 'host.terminal.connect',
      run: (socket: WebSocket, request: FastifyRequest) => void connect(socket, request),
    })
  }
}
