import { accepted } from '../../core/api/accepted.ts'
import { HostChoice, TaskAccepted } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { Acme, AcmeOrder, AcmeUpdate } from './acme.schema.ts'
import type { AcmeService } from './acme.service.ts'

const tags = ['settings']

/** `/certificate/acme`: certificates from an ACME server (RFC 8555). */
export const acmeRoutes =
  (service: AcmeService): Routes =>
  api => {
    api.get(
      '/certificate/acme',
      {
        config: { permission: 'settings:read' },
        schema: {
          operationId: 'getAcmeSettings',
          tags,
          summary: 'Get the ACME settings of the certificate, and the result of the last request',
          querystring: HostChoice,
          response: { 200: Acme },
        },
      },
      async (_request, reply) => {
        const { acme, revision } = await service.get()
        reply.header('etag', etagOf(revision))
        return acme
      },
    )

    api.put(
      '/certificate/acme',
      {
        config: { permission: 'settings:write', audit: 'certificate.acme' },
        schema: {
          operationId: 'setAcmeSettings',
          tags,
          summary: 'Change the ACME settings of the certificate; when disabled, the current certificate stays',
          body: AcmeUpdate,
          querystring: HostChoice,
          response: { 200: Acme },
        },
      },
      async request => await service.set(request.body, revision => requireIfMatch(request, revision)),
    )

    api.post(
      '/certificate/acme/actions/order',
      {
        config: { permission: 'settings:write', audit: 'certificate.order' },
        schema: {
          operationId: 'orderCertificate',
          tags,
          summary: 'Request a certificate now; the old one is restored automatically unless the change is confirmed',
          body: AcmeOrder,
          querystring: HostChoice,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const { confirmWithinSeconds } = request.body
        const task = await service.order(confirmWithinSeconds, { name: request.principal?.name ?? 'unknown' })
        return accepted(reply, task)
      },
    )
  }
