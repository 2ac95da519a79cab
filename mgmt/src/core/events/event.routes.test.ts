import { once } from 'node:events'
import { get } from 'node:http'
import type { AddressInfo } from 'node:net'
import { serializerCompiler, validatorCompiler } from '@fastify/type-provider-zod'
import Fastify from 'fastify'
import { expect, it } from 'vitest'
import type { Api } from '../api/http.ts'
import { sendError } from '../http/errors.ts'
import { eventRoutes } from './event.routes.ts'
import { createEventHub } from './hub.ts'

async function serve({ maxStreams: total = 100, maxPerCaller = 100 }) {
  const limits = { total, reserve: 0, perProject: total, perUser: total }
  const app = Fastify({ forceCloseConnections: true })
  app.setValidatorCompiler(validatorCompiler).setSerializerCompiler(serializerCompiler).setErrorHandler(sendError)
  app.decorateRequest('stillAllowed', () => true)
  app.addHook('onRequest', async request => {
    const name = String(request.headers.from)
    request.principal = { id: name, name, role: 'administrator', via: 'token' }
  })
  const hub = createEventHub()
  await app.register(async instance => eventRoutes(hub, { limits, maxPerCaller })(instance as unknown as Api))
  await app.listen({ host: '127.0.0.1', port: 0 })
  const { port } = app.server.address() as AddressInfo
  const open = async (from = 'somebody') => {
    const request = get({ host: '127.0.0.1', port, path: '/events', agent: false, headers: { from } })
    const [response] = await once(request, 'response')
    response.on('error', () => {})
    return { status: response.statusCode, close: () => request.destroy() }
  }
  return { app, open, [Symbol.asyncDispose]: () => app.close() }
}

it('limits the number of open streams, and frees the slots of closed ones', async () => {
  await using t = await serve({ maxStreams: 2 })
  const streams = [await t.open(), await t.open(), await t.open()]
  expect(streams.map(stream => stream.status)).toEqual([200, 200, 503])
  streams[0]?.close()
  await expect.poll(async () => (await t.open()).status).toBe(200)
})

it('reserves slots for other callers', async () => {
  await using t = await serve({ maxPerCaller: 2 })
  const streams = [await t.open(), await t.open(), await t.open(), await t.open('somebody else')]
  expect(streams.map(stream => stream.status)).toEqual([200, 200, 503, 200])
})

it('opens no stream for a HEAD request, which would never be read or closed', async () => {
  await using t = await serve({ maxStreams: 1 })
  expect((await t.app.inject({ method: 'HEAD', url: '/events' })).statusCode).toBe(404)
  expect((await t.open()).status).toBe(200)
})
