import { Certificate, CertificateRenewal, CertificateUpload } from '../../auth/auth.schema.ts'
import { HostChoice } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { Change } from '../changes/change.schema.ts'
import type { CertificateService } from './certificate.service.ts'

const tags = ['settings']

export const certificateRoutes =
  (certificate: CertificateService): Routes =>
  api => {
    api.get(
      '/certificate',
      {
        config: { permission: 'settings:read' },
        schema: {
          operationId: 'getCertificate',
          summary: 'Get the TLS certificate of this host',
          tags,
          querystring: HostChoice,
          response: { 200: Certificate },
        },
      },
      (_request, reply) => {
        const described = certificate.describe()
        reply.header('etag', etagOf(described.fingerprint256))
        return described
      },
    )

    api.put(
      '/certificate',
      {
        config: { permission: 'settings:write', audit: 'certificate.replace' },
        schema: {
          operationId: 'uploadCertificate',
          summary: 'Upload a TLS certificate; the old one is restored automatically unless the change is confirmed',
          tags,
          body: CertificateUpload,
          querystring: HostChoice,
          response: { 202: Change },
        },
      },
      async (request, reply) => {
        requireIfMatch(request, certificate.describe().fingerprint256)
        const change = await certificate.replace(request.body, { name: request.principal?.name ?? 'unknown' })
        reply.code(202)
        reply.header('location', `/api/v1/changes/${change.id}`)
        return change
      },
    )

    api.post(
      '/certificate/actions/renew',
      {
        config: { permission: 'settings:write', audit: 'certificate.renew' },
        schema: {
          operationId: 'renewCertificate',
          summary:
            'Create a new self-signed TLS certificate; the old one is restored automatically unless the change is confirmed',
          tags,
          body: CertificateRenewal,
          querystring: HostChoice,
          response: { 202: Change },
        },
      },
      async (request, reply) => {
        const { confirmWithinSeconds } = request.body
        const change = await certificate.renew(confirmWithinSeconds, { name: request.principal?.name ?? 'unknown' })
        reply.code(202)
        reply.header('location', `/api/v1/changes/${change.id}`)
        return change
      },
    )
  }
