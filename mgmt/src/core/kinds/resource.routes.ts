import type { FastifyRequest } from 'fastify'
import type { z } from 'zod'
import { listedFor, type MemberScope, type Shown } from '../api/access.ts'
import { DryRunQuery, HostChoice, listOf, NamedListQuery, ProjectListQuery } from '../api/common.schema.ts'
import type { Routes } from '../api/http.ts'
import { operationsOf, type SiteAccess, sitesThatChange } from '../api/operations.ts'
import { fromOtherHosts } from '../api/other-hosts.ts'
import { paginate } from '../api/page.ts'
import { isDryRun } from '../http/dry-run.ts'
import type { Resource } from './declarations.ts'
import { withArticle } from './names.ts'
import { singularOf } from './registry.ts'
import type { CreateBody, ResourceService, UpdateBody } from './resource.service.ts'

type Operation = 'list' | 'create' | 'get' | 'update' | 'delete'

export interface ResourceApi<C, Item, Input = C> {
  /** Below `/api/v1`; by default the name of the kind, which resources with an owner must use. */
  path?: string
  /** The section of the API reference; by default one of its own. */
  tag?: string
  item: z.ZodType<Item>
  create: z.ZodType<CreateBody<Input>>
  update: z.ZodType<UpdateBody<Input>>
  /** What the users of another site can do with it. */
  sites: SiteAccess
  /** Opens these operations to members of projects, whose list shows `shows`. */
  members?: Partial<Record<Operation, MemberScope>> & { shows: Shown }
  /** Refuses what only requests must not have. A restored settings report is not asked. */
  checkRequest?(body: UpdateBody<Input>, stored: C | undefined): void
  /** Throws `in_use` for a use that no reference records. */
  checkDeletion?(resource: Resource<C>): Promise<void>
  /** Replaces the deletion of the record, for a resource that has more to delete. */
  remove?(id: string, request: FastifyRequest): Promise<void>
  deleteQuery?: z.ZodType
  /** Gives the deletion a dry run, for a kind that others use. A function takes the place of the check of references. */
  previewsDeletion?: true | ((id: string, request: FastifyRequest) => Promise<unknown>)
  summaries?: Partial<Record<Operation, string>>
}

export const DELETION_PREVIEW = {
  description: 'A dry run deletes nothing, and fails as the deletion would.',
  query: DryRunQuery as z.ZodType,
  dryRun: true,
}

const pascalCase = (name: string) => name.replaceAll(/(?:^|-)(.)/g, (_, letter: string) => letter.toUpperCase())

/** List, create, get, update and delete. A resource with an owner is served by that host. */
export function resourceRoutes<C, R extends Resource<C>, Item extends { id: string }, Input = C>(
  service: ResourceService<C, R, Item, Input>,
  spec: ResourceApi<C, Item, NoInfer<Input>>,
): Routes {
  const { kind, store } = service
  const { read, write } = kind.permissions
  const { path = `/${kind.name}`, tag = kind.name } = spec
  const singular = singularOf(kind)
  if (kind.isOwned && path !== `/${kind.name}`) throw new TypeError(`requests to ${path} could not be forwarded`)
  const servedBy = kind.isOwned ? 'owner' : 'any'
  const item: z.ZodType = spec.item
  const List: z.ZodType = listOf(item).meta({ title: `${pascalCase(singular)}List` })
  const describe = (operation: Operation, summary: string) => ({
    operationId: `${operation}${pascalCase(operation === 'list' ? kind.name : singular)}`,
    summary: spec.summaries?.[operation] ?? summary,
    ...(spec.members?.[operation] && { members: spec.members[operation] }),
  })
  const listQuery: typeof NamedListQuery = kind.inProjects ? ProjectListQuery : NamedListQuery
  const reads = { permission: read, sites: 'open' } as const
  const writes = (verb: string) => ({
    permission: write,
    sites: sitesThatChange(spec.sites),
    audit: `${singular}.${verb}`,
  })
  const one = withArticle(kind.noun)
  const view = async (resource: R) => (await service.view([resource]))[0]

  return api => {
    const { route } = operationsOf(api, tag)

    route(`GET ${path}`, {
      ...describe('list', `List ${kind.noun}s`),
      query: listQuery,
      response: List,
      ...reads,
      ...(spec.members && { shows: spec.members.shows }),
      servedBy: 'any',
      run: async ({ query, request }) => {
        const own = await service.view(await service.list())
        const others = kind.isOwned ? await fromOtherHosts<Item>(request, kind.name) : []
        const all = new Map([...others, ...own].map(each => [each.id, each]))
        return paginate([...all.values()].filter(listedFor(request)), query, ({ id }) => id)
      },
    })

    route(`POST ${path}`, {
      ...describe('create', `Create ${one}`),
      query: kind.isOwned ? HostChoice : undefined,
      body: spec.create,
      response: { 201: item },
      sets: ['ETag', 'Location'],
      ...writes('create'),
      servedBy: kind.isOwned ? 'named' : 'any',
      run: async ({ query, body, etag, request, reply }) => {
        spec.checkRequest?.(body, undefined)
        const created = await service.create(body, kind.isOwned ? query?.hostId : undefined, request.principal)
        reply.header('location', `/api/v1${path}/${created.id}`)
        etag(created.revision)
        return await view(created)
      },
    })

    route(`GET ${path}/:id`, {
      ...describe('get', `Get ${one}`),
      response: item,
      sets: ['ETag'],
      ...reads,
      servedBy,
      run: async ({ id, etag }) => {
        const resource = await store.require(id)
        etag(resource.revision)
        return await view(resource)
      },
    })

    route(`PATCH ${path}/:id`, {
      ...describe('update', `Change ${one}`),
      body: spec.update,
      response: item,
      ifMatch: 'required',
      sets: ['ETag'],
      ...writes('update'),
      servedBy,
      run: async ({ id, body, ifMatch, etag, request }) => {
        const before = await store.require(id)
        ifMatch(before.revision)
        spec.checkRequest?.(body, before.config)
        const changed = await service.update(before, body, request.principal)
        etag(changed.revision)
        return await view(changed)
      },
    })

    route(`DELETE ${path}/:id`, {
      ...describe('delete', `Delete ${one}`),
      ...(spec.previewsDeletion && DELETION_PREVIEW),
      ...(spec.deleteQuery && { query: spec.deleteQuery }),
      ifMatch: 'required',
      ...writes('delete'),
      servedBy,
      run: async ({ id, ifMatch, request }) => {
        const resource = await store.require(id)
        ifMatch(resource.revision)
        await spec.checkDeletion?.(resource)
        if (!isDryRun(request))
          await (spec.remove ? spec.remove(resource.id, request) : store.delete(resource.id, resource.revision))
        else if (typeof spec.previewsDeletion === 'function') await spec.previewsDeletion(resource.id, request)
        else await store.deleting(resource)()
      },
    })
  }
}
