import { afterEach, expect, it, vi } from 'vitest'
import { ApiFailure } from '../../api/errors.ts'
import { changedTags, changeTagsOf, countTags } from './tags.ts'

it('adds and removes tags, and keeps the others in their order', () => {
  expect(changedTags(['b', 'a', 'old'], { add: ['new', 'A'], remove: ['OLD'] })).toEqual(['b', 'a', 'new'])
})

it('counts the tags of the selected VMs', () => {
  const vms = [['web', 'shop'], ['Shop'], []].map(tags => ({ config: { tags } }) as never)
  expect(countTags(vms)).toEqual([
    { tag: 'shop', count: 2 },
    { tag: 'web', count: 1 },
  ])
})

afterEach(() => vi.unstubAllGlobals())

/** A VM whose tags others change before the first `changes` requests arrive. */
function service(tags: string[], changes: string[]) {
  let revision = 1
  const sent: unknown[] = []
  const reply = (status: number, body: unknown) =>
    new Response(JSON.stringify(body), { status, headers: { ETag: `"${revision}"` } })
  vi.stubGlobal('fetch', async (_url: string, { method, headers, body }: RequestInit) => {
    if (method === 'GET') return reply(200, { config: { tags: [...tags] } })
    const other = changes.shift()
    if (other !== undefined) {
      tags.push(other)
      revision++
    }
    if (new Headers(headers).get('If-Match') !== `"${revision}"`)
      return reply(412, { code: 'etag_mismatch', message: 'changed', requestId: '1' })
    sent.push(JSON.parse(String(body)))
    return reply(200, {})
  })
  return sent
}

it('keeps tags that others add at the same time', async () => {
  const sent = service(['old'], ['theirs'])
  await changeTagsOf('1', { add: ['new'], remove: ['old'] })
  expect(sent).toEqual([{ tags: ['theirs', 'new'] }])
})

it('gives up when the VM changes again and again', async () => {
  const sent = service([], ['a', 'b', 'c', 'd'])
  await expect(changeTagsOf('1', { add: ['new'], remove: [] })).rejects.toBeInstanceOf(ApiFailure)
  expect(sent).toEqual([])
})

it('changes nothing when there are too many tags, or no difference', async () => {
  const sent = service(
    Array.from({ length: 32 }, (_, index) => `tag-${index}`),
    [],
  )
  await expect(changeTagsOf('1', { add: ['new'], remove: [] })).rejects.toThrow('at most 32 tags')
  await changeTagsOf('1', { add: ['tag-1'], remove: ['none'] })
  expect(sent).toEqual([])
})
