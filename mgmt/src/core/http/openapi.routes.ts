import { z } from 'zod'
import type { Routes } from '../api/http.ts'

/** Serves the document that `npm run openapi` wrote. It is loaded on the first request, which most hosts never get. */
export const openApiRoutes = (): Routes => api => {
  /** Serialised once, because this route is public and can be requested often. */
  let text: Promise<Buffer> | undefined
  const load = async () => {
    const document = await import('../../../openapi.json', { with: { type: 'json' } })
    return Buffer.from(JSON.stringify(document.default))
  }
  api.get(
    '/openapi.json',
    {
      config: { permission: 'public' },
      schema: {
        operationId: 'getOpenApiDocument',
        summary: 'Get this OpenAPI document',
        tags: ['service'],
        response: { 200: z.unknown() },
      },
    },
    async (_request, reply) => {
      text ??= load()
      return reply.type('application/json; charset=utf-8').send(await text)
    },
  )
}
