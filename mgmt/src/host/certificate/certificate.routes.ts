import { Certificate, CertificateRenewal, CertificateUpload } from '../../auth/auth.schema.ts'
import { HostChoice } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { Change } from '../changes/change.schema.ts'
import type { CertificateService } from './certificate.service.ts'

export const certificateRoutes =
  (certificate: CertificateService): Routes =>
  api => {
    const { route } = operationsOf(api, 'settings')

    route('GET /certificate', {
      operationId: 'getCertificate',
      summary: 'Get the TLS certificate of this host',
      query: HostChoice,
      response: Certificate,
      sets: ['ETag'],
      permission: 'settings:read',
      sites: 'open',
      run: ({ etag }) => {
        const described = certificate.describe()
        etag(described.fingerprint256)
        return described
      },
    })

    route('PUT /certificate', {
      operationId: 'uploadCertificate',
      summary: 'Upload a TLS certificate; the old one is restored automatically unless the change is confirmed',
      body: CertificateUpload,
      query: HostChoice,
      response: { 202: Change },
      ifMatch: 'required',
      sets: ['Location'],
      permission: 'settings:write',
      sites: 'closed',
      audit: 'certificate.replace',
      run: async ({ body, by, ifMatch, reply }) => {
        ifMatch(certificate.describe().fingerprint256)
        const change = await certificate.replace(body, by)
        reply.code(202)
        reply.header('location', `/api/v1/changes/${change.id}`)
        return change
      },
    })

    route('POST /certificate/actions/renew', {
      operationId: 'renewCertificate',
      summary:
        'Create a new self-signed TLS certificate; the old one is restored automatically unless the change is confirmed',
      body: CertificateRenewal,
      query: HostChoice,
      response: { 202: Change },
      sets: ['Location'],
      permission: 'settings:write',
      sites: 'closed',
      audit: 'certificate.renew',
      run: async ({ body, by, reply }) => {
        const { confirmWithinSeconds } = body
        const change = await certificate.renew(confirmWithinSeconds, by)
        reply.code(202)
        reply.header('location', `/api/v1/changes/${change.id}`)
        return change
      },
    })
  }
