import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { listedFor } from '../api/access.ts'
import { HostChoice, IdParams, listOf, NamedListQuery, ProjectListQuery } from '../api/common.schema.ts'
import { etagOf, requireIfMatch } from '../api/etag.ts'
import type { Routes } from '../api/http.ts'
import { fromOtherHosts } from '../api/other-hosts.ts'
import { paginate } from '../api/page.ts'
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
  /** Throws `in_use` for a use that no reference records. */
  checkDeletion?(resource: Resource<C>): Promise<void>
  /** Replaces the deletion of the record, for a resource that has more to delete. */
  remove?(id: string, request: FastifyRequest): Promise<void>
  deleteQuery?: z.ZodType
  summaries?: Partial<Record<Operation, string>>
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
    tags: [tag],
  })
  const querystring: typeof NamedListQuery = kind.inProjects ? ProjectListQuery : NamedListQuery
  const one = withArticle(kind.noun)
  const view = async (resource: R) => (await service.view([resource]))[0]

  return api => {
    api.get(
      path,
      {
        schema: { ...describe('list', `List ${kind.noun}s`), querystring, response: { 200: List } },
        config: { permission: read, servedBy: 'any' },
      },
      async request => {
        const own = await service.view(await service.list())
        const others = kind.isOwned ? await fromOtherHosts<Item>(request, kind.name) : []
        const all = new Map([...others, ...own].map(each => [each.id, each]))
        return paginate([...all.values()].filter(listedFor(request)), request.query, ({ id }) => id)
      },
    )

    api.post(
      path,
      {
        schema: {
          ...describe('create', `Create ${one}`),
          ...(kind.isOwned && { querystring: HostChoice }),
          body: spec.create,
          response: { 201: item },
        },
        config: { permission: write, audit: `${singular}.create`, servedBy: kind.isOwned ? 'named' : 'any' },
      },
      async (request, reply) => {
        const { hostId } = kind.isOwned ? HostChoice.parse(request.query) : {}
        const created = await service.create(request.body as CreateBody<Input>, hostId, request.principal)
        reply.code(201).header('location', `/api/v1${path}/${created.id}`).header('etag', etagOf(created.revision))
        return await view(created)
      },
    )

    api.get(
      `${path}/:id`,
      {
        schema: { ...describe('get', `Get ${one}`), params: IdParams, response: { 200: item } },
        config: { permission: read, servedBy },
      },
      async (request, reply) => {
        const resource = await store.require(request.params.id)
        reply.header('etag', etagOf(resource.revision))
        return await view(resource)
      },
    )

    api.patch(
      `${path}/:id`,
      {
        schema: {
          ...describe('update', `Change ${one}`),
          params: IdParams,
          body: spec.update,
          response: { 200: item },
        },
        config: { permission: write, audit: `${singular}.update`, servedBy },
      },
      async (request, reply) => {
        const before = await store.require(request.params.id)
        requireIfMatch(request, before.revision)
        const changed = await service.update(before, request.body as UpdateBody<Input>, request.principal)
        reply.header('etag', etagOf(changed.revision))
        return await view(changed)
      },
    )

    api.delete(
      `${path}/:id`,
      {
        schema: {
          ...describe('delete', `Delete ${one}`),
          params: IdParams,
          ...(spec.deleteQuery && { querystring: spec.deleteQuery }),
          response: { 204: z.null() },
        },
        config: { permission: write, audit: `${singular}.delete`, servedBy },
      },
      async (request, reply) => {
        const resource = await store.require(request.params.id)
        requireIfMatch(request, resource.revision)
        await spec.checkDeletion?.(resource)
        await (spec.remove ? spec.remove(resource.id, request) : store.delete(resource.id, resource.revision))
        return reply.code(204).send(null)
      },
    )
  }
}
