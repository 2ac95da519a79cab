import { z } from 'zod'
import type { Routes } from '../api/http.ts'
import { operationsOf } from '../api/operations.ts'

/** Serves the document that `npm run openapi` wrote. It is loaded on the first request, which most hosts never get. */
export const openApiRoutes = (): Routes => api => {
  const { route } = operationsOf(api, 'service')

  /** Serialised once, because this route is public and can be requested often. */
  let text: Promise<Buffer> | undefined
  const load = async () => {
    const document = await import('../../../openapi.json', { with: { type: 'json' } })
    return Buffer.from(JSON.stringify(document.default))
  }
  route('GET /openapi.json', {
    operationId: 'getOpenApiDocument',
    summary: 'Get this OpenAPI document',
    response: z.unknown(),
    permission: 'public',
    sites: 'open',
    customerPort: true,
    run: async ({ reply }) => {
      text ??= load()
      return reply.type('application/json; charset=utf-8').send(await text)
    },
  })
}
