import type { z } from 'zod'
import { IdParams } from './common.schema.ts'
import type { Api } from './http.ts'
import { operationsOf, type SiteAccess, sitesThatChange } from './operations.ts'
import type { Permission } from './permissions.ts'

type Revision = number | string
type Operation = { operationId: string; summary: string; description?: string }

interface Readable<Settings> {
  path: `/${string}`
  tag: string
  response: z.ZodType<Settings>
  /** For reading; by default `settings:read`, or `hosts:read` for the settings of a host. */
  permission?: Permission
  get: Operation
}

/** Settings that are read with their ETag, and replaced as a whole with `If-Match` and `settings:write`. */
interface Replaceable<Settings, Update> extends Readable<Settings> {
  body: z.ZodType<Update>
  put: Operation
  sites: SiteAccess
  audit: string
}

interface HostSettings<Settings> {
  get(hostId: string): Promise<{ settings: Settings; revision: Revision }>
}

const reading = ({ get, response }: Readable<unknown>, permission: Permission) =>
  ({ ...get, response, sets: ['ETag'], permission, sites: 'open' }) as const

const replacing = <Update>({ put, body, response, sites, audit }: Replaceable<unknown, Update>) =>
  ({
    ...put,
    body,
    response,
    ifMatch: 'required',
    permission: 'settings:write',
    sites: sitesThatChange(sites),
    audit,
  }) as const

/** GET and PUT for settings of the installation. */
export function addSettingsRoutes<Settings, Update>(
  api: Api,
  service: {
    get(): Promise<{ settings: Settings; revision: number }>
    change(update: Update, revision: number): Promise<Settings>
  },
  spec: Replaceable<Settings, Update>,
): void {
  const { route } = operationsOf(api, spec.tag)
  route(`GET ${spec.path}`, {
    ...reading(spec, spec.permission ?? 'settings:read'),
    run: async ({ etag }) => {
      const { settings, revision } = await service.get()
      etag(revision)
      return settings
    },
  })
  route(`PUT ${spec.path}`, {
    ...replacing(spec),
    run: async ({ body, ifMatch }) => {
      const { revision } = await service.get()
      ifMatch(revision)
      return await service.change(body, revision)
    },
  })
}

/** GET for settings of the host whose id is in the path. */
export function addHostSettingsGet<Settings>(
  api: Api,
  service: HostSettings<Settings>,
  spec: Readable<Settings>,
): void {
  operationsOf(api, spec.tag).route(`GET ${spec.path}`, {
    ...reading(spec, spec.permission ?? 'hosts:read'),
    params: IdParams,
    run: async ({ id, etag }) => {
      const { settings, revision } = await service.get(id)
      etag(revision)
      return settings
    },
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
  operationsOf(api, spec.tag).route(`PUT ${spec.path}`, {
    ...replacing(spec),
    params: IdParams,
    run: ({ id, body, ifMatch }) => service.set(id, body, ifMatch),
  })
}
