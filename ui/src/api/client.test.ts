import { afterEach, expect, expectTypeOf, it, vi } from 'vitest'
import type { TaskAccepted, Vm } from '../../../mgmt/api-types.ts'
import { api, apiUrl, getTagged, listAll } from './client.ts'

afterEach(() => void vi.restoreAllMocks())

function respondWith(...bodies: object[]) {
  const respond = async () => Response.json(bodies.shift() ?? {}, { headers: { etag: '"7"' } })
  return vi.spyOn(globalThis, 'fetch').mockImplementation(respond).mock
}

it('keeps a parameter within its part of the path', () => {
  expect(apiUrl('/users/{name}', { params: { name: 'a/b?c#{name}' } })).toBe('/api/v1/users/a%2Fb%3Fc%23%7Bname%7D')
})

it('writes booleans and lists into the query, and leaves out what is undefined', () => {
  expect(apiUrl('/alerts', { query: { present: false, pageToken: undefined } })).toBe('/api/v1/alerts?present=false')
  expect(apiUrl('/vms', { query: { tag: ['a b', 'c'] } })).toBe('/api/v1/vms?tag=a+b&tag=c')
})

it('sends an object as JSON, and a file unchanged', async () => {
  const { calls } = respondWith()
  const [params, file] = [{ id: 'a' }, new Blob(['text'])]
  const { etag } = await getTagged('/vms/{id}', { params })
  await api('PATCH', '/vms/{id}', { params, body: { name: 'b' }, ifMatch: etag })
  await api('PUT', '/vms/{id}/guest/file', { params, query: { path: '/f' }, body: file })
  expect(calls.slice(1).map(([, options]) => options)).toMatchObject([
    { body: '{"name":"b"}', headers: { 'Content-Type': 'application/json', 'If-Match': '"7"' } },
    { body: file, headers: { 'Content-Type': 'application/octet-stream' } },
  ])
})

it('reads all pages of a list', async () => {
  const { calls } = respondWith({ items: [{ id: 'a' }], nextPage: 'next' }, { items: [{ id: 'b' }] })
  const vms = await listAll('/vms')
  expectTypeOf(vms).toEqualTypeOf<Vm[]>()
  expect(vms).toEqual([{ id: 'a' }, { id: 'b' }])
  expect(calls[1]?.[0]).toContain('pageToken=next')
})

/** Never called: the type check fails if the compiler accepts one of these requests. */
export async function wrongRequests(params: { id: string }) {
  expectTypeOf(await api('POST', '/vms/{id}/actions/stop', { params })).toEqualTypeOf<TaskAccepted>()
  // @ts-expect-error: no such path
  await api('GET', '/machines')
  // @ts-expect-error: no such method on this path
  await api('PUT', '/vms/{id}', { params })
  // @ts-expect-error: the parameter is missing
  await api('GET', '/vms/{id}')
  // @ts-expect-error: no such query parameter
  await api('GET', '/vms', { query: { colour: 'red' } })
  // @ts-expect-error: a wrong type in the body
  await api('PATCH', '/vms/{id}', { params, body: { cpus: 'two' }, ifMatch: '*' })
  // @ts-expect-error: If-Match is missing
  await api('PATCH', '/vms/{id}', { params, body: { cpus: 2 } })
  // @ts-expect-error: the response has no ETag
  await getTagged('/tasks/{id}', { params })
}
