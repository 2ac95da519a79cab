import { HostChoice } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { Acme, AcmeOrder, AcmeUpdate } from './acme.schema.ts'
import type { AcmeService } from './acme.service.ts'

/** `/certificate/acme`: certificates from an ACME server (RFC 8555). */
export const acmeRoutes =
  (service: AcmeService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'settings')

    route('GET /certificate/acme', {
      operationId: 'getAcmeSettings',
      summary: 'Get the ACME settings of the certificate, and the result of the last request',
      query: HostChoice,
      response: Acme,
      sets: ['ETag'],
      permission: 'settings:read',
      sites: 'open',
      run: async ({ etag }) => {
        const { acme, revision } = await service.get()
        etag(revision)
        return acme
      },
    })

    route('PUT /certificate/acme', {
      operationId: 'setAcmeSettings',
      summary: 'Change the ACME settings of the certificate; when disabled, the current certificate stays',
      body: AcmeUpdate,
      query: HostChoice,
      response: Acme,
      ifMatch: 'required',
      permission: 'settings:write',
      sites: 'closed',
      audit: 'certificate.acme',
      run: ({ body, ifMatch }) => service.set(body, revision => ifMatch(revision)),
    })

    task('POST /certificate/acme/actions/order', {
      operationId: 'orderCertificate',
      summary: 'Request a certificate now; the old one is restored automatically unless the change is confirmed',
      body: AcmeOrder,
      query: HostChoice,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'certificate.order',
      run: async ({ body, by }) => {
        const { confirmWithinSeconds } = body
        return await service.order(confirmWithinSeconds, by)
      },
    })
  }
