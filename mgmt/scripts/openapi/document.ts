import { ErrorBody } from '../../src/core/api/error-body.ts'
import { withArticle } from '../../src/core/kinds/names.ts'
import { collectionNamed } from '../../src/core/kinds/registry.ts'
import { LossDetails } from '../../src/core/loss/loss.schema.ts'
import type { Route } from '../../src/testing/route-table.ts'
import { withReadOnly } from './annotations.ts'
import { createComponents } from './components.ts'
import { errorResponses } from './errors.ts'
import { RESPONSE_HEADERS } from './headers.ts'
import { type Document, mapValues, type Paths, sortedByKey } from './model.ts'
import { exportedSchemas } from './names.ts'
import { operationOf } from './operation.ts'

/** Generators group the operations of a tag into one class or module. */
const TAGS = {
  alerts: 'Alerts, and metrics for Prometheus',
  projects: 'Projects, what is shared with them, and transfers between them',
  permissions: 'Roles, groups and grants',
  auth: 'Setup, sessions, users, API tokens and the audit log',
  backups: 'Backup targets and jobs, backups and restores',
  changes: 'Pending changes: settings that revert unless they are confirmed',
  cluster: 'Membership, high availability, load balancing, placement rules and rolling restarts',
  events: 'The stream of changes to resources and tasks',
  exports: 'VMs and volumes that were exported for download',
  guests: 'The operating system in a VM, through its guest agent',
  hosts: 'Hosts: power, maintenance mode, hardware and settings',
  images: 'ISO and disk images',
  installation: 'Installation of a live system to disk',
  logs: 'The journal of a host, and log forwarding',
  'network-boot': 'Booting and installing other machines over the network',
  networks: 'Networks for VMs',
  pools: 'Storage pools',
  service: 'Version, health and this document',
  settings: 'Certificates, single sign-on, the proxy and downloads',
  sites: 'Other clusters and hosts. The API of each is below `/api/v1/sites/{id}/api`, in place of `/api/v1`',
  support: 'Support bundles',
  tasks: 'Long-running operations',
  timeline: 'What happened on all hosts, and the audit log with its export, verification and retention',
  updates: 'Updates and system extensions of a host',
  uploads: 'Resumable uploads of images and VM archives',
  vms: 'Virtual machines, with their devices, consoles, snapshots and folders',
  vmware: 'Imports from vCenter and ESXi: sources, assessments and waves',
  volumes: 'Virtual disks',
}

/** A kind whose routes have no other tag is a section of its own. */
function tagsOf(routes: readonly Route[]) {
  const ofKinds = routes
    .flatMap(({ options }) => options.schema?.tags ?? [])
    .flatMap(tag => collectionNamed(tag) ?? [])
    .map(({ name, noun }) => [name, `Operations on ${withArticle(noun)}`])
  const all = sortedByKey<string>(Object.entries({ ...Object.fromEntries(ofKinds), ...TAGS }))
  return Object.entries(all).map(([name, description]) => ({ name, description }))
}

const INFO = {
  title: 'LimiQuantix',
  version: 'v1',
  description:
    'Manages the hosts, virtual machines, storage and networks of a cluster. Later versions add operations, fields and values of enumerations: ignore those that you do not know.',
  license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
}

const SECURITY_SCHEMES = {
  token: { type: 'http', scheme: 'bearer', description: 'An API token' },
  session: {
    type: 'apiKey',
    in: 'cookie',
    name: '__Host-lqx',
    description: 'The session of a user. Changes also require its `csrfToken` in the header `X-CSRF-Token`.',
  },
}

export const pathOf = ({ url }: Route): string => url.replace(/:(\w+)/g, '{$1}').replace(/\/$/, '')

/** The OpenAPI document. Everything is sorted, so that the order in which features are registered does not matter. */
export async function documentOf(routes: readonly Route[]): Promise<Document> {
  const components = createComponents((await exportedSchemas()).set(ErrorBody, 'ErrorBody'))
  const paths: Paths = {}
  for (const route of Object.values(sortedByKey(routes.map(each => [`${pathOf(each)} ${each.method}`, each])))) {
    const path = pathOf(route)
    paths[path] = { ...paths[path], [route.method.toLowerCase()]: operationOf(route, components) }
  }
  const responses = errorResponses(
    components.body(ErrorBody, 'output', 'ErrorBody'),
    components.body(LossDetails, 'output', 'LossDetails'),
  )
  const { result, schemas } = components.finish({ paths, responses })
  return {
    openapi: '3.1.0',
    info: INFO,
    servers: [{ url: '/', description: 'The host that serves this document, or any other member of its cluster' }],
    security: [{ token: [] }, { session: [] }],
    tags: tagsOf(routes),
    paths: result.paths,
    components: {
      securitySchemes: SECURITY_SCHEMES,
      headers: mapValues(RESPONSE_HEADERS, description => ({ description, schema: { type: 'string' } })),
      responses: result.responses,
      schemas: withReadOnly(schemas, result.paths),
    },
  }
}
