import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { Customers } from '../../core/api/access.ts'
import { ApiError } from '../../core/api/errors.ts'
import { forwardedBy } from '../../core/http/forwarded.ts'
import type { CustomerPortService } from './customer-port.service.ts'
import { listenBeside } from './listener.ts'

const UI = '/*'

const isForCustomers = ({ routeOptions: { url, config } }: FastifyRequest): boolean =>
  url === UI || config.permission === 'self' || config.members !== undefined || config.customerPort === true

/** Opens the customer port with the application, and hides all other routes there. It precedes authentication. */
export function serveCustomerPort(app: FastifyInstance, service: CustomerPortService, customers: Customers): void {
  const { usedPorts } = service
  const isOnCustomerPort = ({ raw }: FastifyRequest) => {
    if (usedPorts.size === 0 || forwardedBy(raw) !== undefined) return false
    const { localPort, destroyed } = raw.socket
    // A connection that has ended no longer has a port, so it could have been either. An injected request has none.
    return localPort === undefined ? destroyed !== undefined : usedPorts.has(localPort)
  }

  app.decorateRequest('onlyFor', undefined)
  app.addHook('onRequest', (request, _reply, done) => {
    if (!isOnCustomerPort(request)) return done()
    request.onlyFor = customers
    done(isForCustomers(request) ? undefined : new ApiError('not_found', 'Not found. Check the URL.'))
  })
  app.addHook('onListen', async () => await service.start(port => listenBeside(app.server, port)))
  app.addHook('preClose', service.close)
}
