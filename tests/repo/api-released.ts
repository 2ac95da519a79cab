import type { OpenApi } from '../lib/openapi.ts'
import { type Release, releasedFile } from '../lib/releases.ts'
import { operationsOf } from './api-breaks.ts'

/** Where releases up to 6e324a39 required `If-Match`. Their documents do not state it. */
const IF_MATCH: Record<string, string[]> = {
  '/certificate': ['PUT'],
  '/certificate/acme': ['PUT'],
  '/cluster/balancing': ['PATCH'],
  '/cluster/placement-rules/{}': ['DELETE', 'PATCH'],
  '/folders/{}': ['DELETE', 'PATCH'],
  '/hosts/{}': ['PATCH'],
  '/hosts/{}/firewall': ['PUT'],
  '/hosts/{}/guest-shutdown': ['PUT'],
  '/hosts/{}/keyboard': ['PUT'],
  '/hosts/{}/log-forwarding': ['PUT'],
  '/hosts/{}/management-network': ['PUT'],
  '/hosts/{}/network-boot': ['PUT'],
  '/hosts/{}/time': ['PUT'],
  '/images/{}': ['DELETE', 'PATCH'],
  '/networks/{}': ['DELETE', 'PATCH'],
  '/pools/{}': ['DELETE', 'PATCH'],
  '/settings/downloads': ['PUT'],
  '/settings/proxy': ['PUT'],
  '/settings/single-sign-on': ['PUT'],
  '/users/{}': ['DELETE', 'PATCH'],
  '/vms/{}': ['DELETE', 'PATCH'],
  '/vms/{}/snapshot-schedule': ['DELETE', 'PUT'],
  '/volumes/{}': ['DELETE', 'PATCH'],
}

/** What a release offered: its document, corrected where it differed from the service. */
export function releasedApi(release: Release): OpenApi {
  const api: OpenApi = JSON.parse(releasedFile(release, 'mgmt/openapi.json'))
  const operations = operationsOf(api)
  for (const [path, methods] of Object.entries(IF_MATCH)) {
    for (const operation of methods.map(method => operations.get(`${method} /api/v1${path}`))) {
      // Documents with operation ids state their headers.
      if (operation === undefined || operation.operationId !== undefined) continue
      operation.parameters = [...(operation.parameters ?? []), { in: 'header', name: 'If-Match', required: true }]
    }
  }
  // Described as JSON, but always served as text.
  for (const path of ['/metrics', '/api/v1/metrics']) {
    const response = operations.get(`GET ${path}`)?.responses[200]
    if (response?.content?.['application/json']) response.content = { 'text/plain': { schema: { type: 'string' } } }
  }
  return api
}
