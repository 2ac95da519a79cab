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
  const response = await post(z.array(z.string()), Array(1000).fill(0))
  expect(response.json().details.issues).toHaveLength(20)
})

it('a refusal names the first ten unknown keys, and counts the rest', async () => {
  const keys = Object.fromEntries(Array.from({ length: 70_000 }, (_, index) => [`k${index}`, 0]))
  expect((await post(z.strictObject({ name: z.string() }), keys)).json().message).toMatch(
    /^Check the request: remove the unknown fields "k0", .* "k9" and 69990 more\.$/,
  )
})

const LONG = 'ä'.repeat(2000)
const longKeys = Object.fromEntries(Array.from({ length: 12 }, (_, index) => [index + LONG, 0]))
it.each<[string, z.ZodType, object]>([
  ['long unknown keys', z.strictObject({}), longKeys],
  ['unknown keys in each entry', z.array(z.strictObject({})), Array(20).fill(longKeys)],
  ['long keys of a record', z.record(z.string(), z.string()), longKeys],
  ['unknown keys in a union', z.union([z.strictObject({}), z.string()]), longKeys],
  ['a long list', z.array(z.string()), Array(200_000).fill(0)],
])('the refusal of %s stays within 4 KiB', async (_, schema, payload) => {
  const { statusCode, rawPayload } = await post(schema, payload)
  expect(statusCode).toBe(400)
  expect(rawPayload.length).toBeLessThanOrEqual(4096)
})

it.each([
  [{ portForwards: [{ port: 70_000 }] }, 'Check the port of port forward 1: enter at most 65535.'],
  [{ portForwards: [{}] }, 'Check the port of port forward 1: enter a value.'],
  [{ config: { dnsServers: ['10.0.0.1', 'x'] } }, 'Check DNS server 2: enter an IPv4 address such as 192.168.10.5.'],
  [{ memoryMiB: 1.5 }, 'Check the memory (MiB): enter a whole number.'],
  [{ source: { type: 'x' } }, 'Check the type of the source: use one of "nfs", "ceph".'],
  [{ name: 'a/b' }, 'Check the name: it must not contain "/".'],
])('says in words what is wrong with %j', async (payload, message) => {
  const body = z.strictObject({
    portForwards: z.array(z.strictObject({ port: z.int().max(65_535) })),
    config: z.strictObject({ dnsServers: z.array(z.ipv4()) }),
    memoryMiB: z.int(),
    source: z.discriminatedUnion('type', [z.object({ type: z.literal('nfs') }), z.object({ type: z.literal('ceph') })]),
    name: z.string().regex(/^[^/]*$/, 'must not contain "/"'),
  })
  expect((await post(body.partial(), payload)).json().message).toBe(message)
})
