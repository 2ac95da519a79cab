import type { FastifyInstance, FastifyRequest } from 'fastify'
import { z } from 'zod'
import { DryRunQuery, TaskAccepted } from '../api/common.schema.ts'
import { ApiError } from '../api/errors.ts'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The route supports `?dryRun`. */
    dryRun?: boolean
  }
}

/** Of a route that deletes in a task. */
export const TASK_DELETION_PREVIEW = {
  description: 'A dry run responds with status 204 if nothing is in the way.',
  query: DryRunQuery,
  response: { 202: TaskAccepted, 204: z.null() },
  dryRun: true,
}

/** Whether a request asks for a dry run. An invalid value counts too: it must never lead to a change. */
export function isDryRun({ query }: Pick<FastifyRequest, 'query'>): boolean {
  const { dryRun = 'false' } = (query ?? {}) as { dryRun?: unknown }
  return dryRun !== 'false'
}

/**
 * Refuses a dry run that would be carried out: most routes ignore unknown parameters. To be
 * registered before forwarding.
 */
export function checkDryRuns(app: FastifyInstance): void {
  app.addHook('onRequest', (request, _reply, done) => {
    if (request.method === 'GET' || request.method === 'HEAD' || request.is404 || !isDryRun(request)) return done()
    if (!request.routeOptions.config.dryRun)
      throw new ApiError('invalid_request', 'This operation does not support dryRun. Nothing was changed.')
    done()
  })
}
