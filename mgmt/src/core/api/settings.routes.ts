import type { z } from 'zod'
import { IdParams } from './common.schema.ts'
import { etagOf, requireIfMatch } from './etag.ts'
import type { Api } from './http.ts'
import type { Permission } from './permissions.ts'

type Revision = number | string
type Operation = { operationId: string; summary: string; description?: string }

interface Readable<Settings> {
  path: string
  tags: readonly string[]
  response: z.ZodType<Settings>
  /** For reading; by default `settings:read`, or `hosts:read` for the settings of a host. */
  permission?: Permission
  get: Operation
}

/** Settings that are read with their ETag, and replaced as a whole with `If-Match` and `settings:write`. */
interface Replaceable<Settings, Update> extends Readable<Settings> {
  body: z.ZodType<Update>
  put: Operation
  audit: string
}

interface HostSettings<Settings> {
  get(hostId: string): Promise<{ settings: Settings; revision: Revision }>
}

/** GET and PUT for settings of the installation. */
export function addSettingsRoutes<Settings, Update>(
  api: Api,
  service: {
    get(): Promise<{ settings: Settings; revision: number }>
    change(update: Update, revision: number): Promise<Settings>
  },
  spec: Replaceable<Settings, Update>,
): void {
  const { path, tags, body, audit, permission = 'settings:read' } = spec
  const common = { tags, response: { 200: spec.response as z.ZodType } }
  api.get(path, { config: { permission }, schema: { ...spec.get, ...common } }, async (_, reply) => {
    const { settings, revision } = await service.get()
    reply.header('etag', etagOf(revision))
    return settings
  })
  const schema = { ...spec.put, ...common, body }
  api.put(path, { config: { permission: 'settings:write', audit }, schema }, async request => {
    const { revision } = await service.get()
    requireIfMatch(request, revision)
    return await service.change(request.body as Update, revision)
  })
}

/** GET for settings of the host whose id is in the path. */
export function addHostSettingsGet<Settings>(
  api: Api,
  service: HostSettings<Settings>,
  { path, tags, response, get, permission = 'hosts:read' }: Readable<Settings>,
): void {
  const schema = { ...get, tags, params: IdParams, response: { 200: response as z.ZodType } }
  api.get(path, { config: { permission }, schema }, async (request, reply) => {
    const { settings, revision } = await service.get(request.params.id)
    reply.header('etag', etagOf(revision))
    return settings
  })
}

/** GET and PUT for settings of a host. The service calls `ifRevision` with the revision that it is about to replace. */
export function addHostSettingsRoutes<Settings, Update>(
  api: Api,
  service: HostSettings<Settings> & {
    set(hostId: string, update: Update, ifRevision: (revision: Revision) => void): Promise<Settings>
  },
  spec: Replaceable<Settings, Update>,
): void {
  addHostSettingsGet(api, service, spec)
  const { path, tags, body, audit } = spec
  const schema = { ...spec.put, tags, params: IdParams, body, response: { 200: spec.response as z.ZodType } }
  api.put(path, { config: { permission: 'settings:write', audit }, schema }, request =>
    service.set(request.params.id, request.body as Update, revision => requireIfMatch(request, revision)),
  )
}
