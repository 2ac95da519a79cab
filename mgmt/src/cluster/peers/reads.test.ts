import Fastify from 'fastify'
import { expect, test } from 'vitest'
import type { Role } from '../../core/api/permissions.ts'
import type { ForwardedBy } from '../../core/http/forwarded.ts'
import { collectReads } from './reads.ts'

const by = (role: Role): ForwardedBy => ({
  principal: { id: 'me', name: 'me', role, via: 'token' },
  address: '',
  requestId: '7',
  connectedAtMs: 0,
  isOpen: () => true,
})

test('reads with the handler of the route, and checks its permission', async () => {
  const app = Fastify()
  const read = collectReads(app)
  const config = { permission: 'vms:read' } as const
  app.get('/api/v1/vms/:id', { config }, async ({ params, principal }, reply) => {
    reply.header('etag', '"7"')
    return { params, name: principal?.name }
  })
  app.get('/api/v1/tokens/:id', { config: { permission: 'settings:read' } }, async () => 'secret')
  app.get('/api/v1/tasks/:id', { config }, async () => Promise.reject(new Error('there is none')))
  app.get('/api/v1/exports/:id', { config }, async (_request, reply) => reply.code(202).send('later'))
  const id = '0198c0de-0000-7000-8000-000000000000'
  expect(await read(`/api/v1/vms/${id}`, by('viewer'))).toEqual({
    headers: { etag: '"7"' },
    body: { params: { id }, name: 'me' },
  })
  expect(await read(`/api/v1/tokens/${id}`, by('administrator'))).toMatchObject({ body: 'secret' })
  expect(await read(`/api/v1/tokens/${id}`, by('viewer'))).toBeUndefined()
  // Real requests are used for errors, for handlers that need more of a request, and for everything else.
  for (const path of [`tasks/${id}`, `exports/${id}`, `hosts/${id}`, `vms/${id}/disks`, 'vms'])
    expect([path, await read(`/api/v1/${path}`, by('administrator'))]).toEqual([path, undefined])
})
