import Fastify from 'fastify'
import { expect, it, vi } from 'vitest'
import { z } from 'zod'
import { handleErrors } from './errors.ts'
import { useSchemas } from './serializer.ts'

async function post(body: z.ZodType, payload: object) {
  const app = Fastify()
  handleErrors(app)
  useSchemas(app, { validateResponses: false })
  app.post('/', { schema: { body } }, () => 'taken')
  return await app.inject({ method: 'POST', url: '/', payload })
}

it('no refinement sees a value that is too long, wherever it is in the request', async () => {
  const parse = vi.fn(() => true)
  const text = () => z.string().max(3).refine(parse)
  const body = z
    .strictObject({
      plain: text().optional(),
      list: z.array(z.union([z.null(), z.strictObject({ inner: text().default('') })])),
      piped: z.preprocess(value => value, text()),
      byName: z.record(z.string(), text()),
      many: z.array(z.number()).max(1).refine(parse),
    })
    .refine(parse)
  const payload = (value: string) => ({ plain: value, list: [{ inner: value }], piped: value, byName: { a: value } })
  expect((await post(body, { ...payload('long'), many: [1, 2] })).statusCode).toBe(400)
  expect(parse).not.toHaveBeenCalled()
  expect((await post(body, { ...payload('ok'), many: [1] })).body).toBe('taken')
  expect(parse).toHaveBeenCalledTimes(6)
})

it('the response to a long list of mistakes names only the first ones', async () => {
  const response = await post(z.array(z.string()), Array(5000).fill(0))
  expect(response.json().details.issues).toHaveLength(100)
})
