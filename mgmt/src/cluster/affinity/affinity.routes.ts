import { z } from 'zod'
import { IdParams, ListQuery } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { paginate } from '../../core/api/page.ts'
import { PlacementRule, PlacementRuleList, RuleCreate, RuleUpdate } from './affinity.schema.ts'
import type { AffinityService } from './affinity.service.ts'

const tags = ['cluster']

/** `/cluster/placement-rules`: which VMs belong on the same host, on different ones, or on certain ones. */
export const affinityRoutes =
  (service: AffinityService): Routes =>
  api => {
    const path = '/cluster/placement-rules'
    api.get(
      path,
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'listPlacementRules',
          tags,
          summary: 'List affinity rules and their violations',
          querystring: ListQuery,
          response: { 200: PlacementRuleList },
        },
      },
      async request => paginate(await service.list(), request.query, rule => rule.id),
    )
    api.post(
      path,
      {
        config: { permission: 'settings:write', audit: 'placement-rule.create' },
        schema: {
          operationId: 'createPlacementRule',
          tags,
          summary: 'Create an affinity rule',
          body: RuleCreate,
          response: { 201: PlacementRule },
        },
      },
      async (request, reply) => {
        const { rule, revision } = await service.create(request.body)
        reply.code(201).header('location', `/api/v1${path}/${rule.id}`).header('etag', etagOf(revision))
        return rule
      },
    )
    api.get(
      `${path}/:id`,
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getPlacementRule',
          tags,
          summary: 'Get an affinity rule',
          params: IdParams,
          response: { 200: PlacementRule },
        },
      },
      async (request, reply) => {
        const { rule, revision } = await service.get(request.params.id)
        reply.header('etag', etagOf(revision))
        return rule
      },
    )
    api.patch(
      `${path}/:id`,
      {
        config: { permission: 'settings:write', audit: 'placement-rule.update' },
        schema: {
          operationId: 'updatePlacementRule',
          tags,
          summary: 'Change an affinity rule',
          params: IdParams,
          body: RuleUpdate,
          response: { 200: PlacementRule },
        },
      },
      async (request, reply) => {
        const { id } = request.params
        const before = await service.get(id)
        requireIfMatch(request, before.revision)
        const { rule, revision } = await service.update(id, request.body, before.revision)
        reply.header('etag', etagOf(revision))
        return rule
      },
    )
    api.delete(
      `${path}/:id`,
      {
        config: { permission: 'settings:write', audit: 'placement-rule.delete' },
        schema: {
          operationId: 'deletePlacementRule',
          tags,
          summary: 'Delete an affinity rule',
          params: IdParams,
          response: { 204: z.null() },
        },
      },
      async (request, reply) => {
        const { revision } = await service.get(request.params.id)
        requireIfMatch(request, revision)
        await service.remove(request.params.id, revision)
        return reply.code(204).send(null)
      },
    )
  }
