import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { api } from './client.ts'
import { recordAction, recordRequests } from './recording.ts'

const fetched = vi.fn(async () => new Response('{}'))
beforeEach(() => void vi.stubGlobal('fetch', fetched.mockClear()))
afterEach(() => void vi.unstubAllGlobals())

const create = (name: string) => api('POST', '/folders', { body: { name } })

it('records requests instead of sending them, and sends later ones', async () => {
  const requests = recordRequests(() => recordAction(() => create('a').then(() => create('b'))))
  expect(requests).toEqual([{ method: 'POST', path: '/api/v1/folders', body: { name: 'a' } }])
  await create('c')
  expect(fetched).toHaveBeenCalledOnce()
})

it('an action that waits before its request changes nothing', async () => {
  const action = vi.fn(() => Promise.resolve().then(() => create('a')))
  expect(recordRequests(() => recordAction(action))).toEqual([])
  await expect(action.mock.results[0]?.value).rejects.toThrow('Nothing was changed')
  expect(fetched).not.toHaveBeenCalled()
  await vi.waitFor(() => create('b'))
})
