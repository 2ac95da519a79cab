import { expect, it, vi } from 'vitest'
import document from '../../../mgmt/openapi.json' with { type: 'json' }
import { failure } from '../../client/errors.ts'
import { resourcesOf } from '../../resources/derive.ts'
import { Api } from './api.ts'
import { type Job, post } from './operations.ts'

it('reports the error of a creation whose response was lost, and whose task was listed late', async () => {
  const task = { id: 'task', title: 'Create web', targets: [{ name: 'web' }], endedAt: null }
  const taskLists = [[], [task]]
  let vms: object[] = []
  const request = vi.fn().mockResolvedValue({ headers: { location: '/api/v1/tasks/task' }, body: { resourceId: 'vm' } })
  request.mockImplementationOnce(async () => {
    vms = [{ id: 'vm', name: 'web' }]
    throw failure('unavailable', 'The connection was lost.')
  })
  const get = async (path: string) => {
    if (path.startsWith('/tasks?')) return { items: taskLists.shift() }
    vms = []
    return { ...task, endedAt: 'now', status: 'failed', error: { message: 'The pool is full.' } }
  }
  const client = { request, get, list: async () => vms }
  const api = new Api({ client, stop: new AbortController().signal, timeoutMs: 600_000, accepted: [] } as never)
  const address = { resource: resourcesOf(document).find(({ name }) => name === 'vm'), id: '' }

  await expect(post({ api, address } as Job, '/vms', { name: 'web' })).rejects.toThrow('Create web: The pool is full.')
  expect(request.mock.calls[1]).toEqual(request.mock.calls[0])
})
