import { describe, expect, it } from 'vitest'
import { accepted } from './accepted.ts'
import { etagOf, requireIfMatch } from './etag.ts'
import { paginate, paginateAll } from './page.ts'

describe('pages', () => {
  const items = ['d', 'a', 'c', 'b', 'ä', 'e']
  const all = (limit: number, order?: 'ascending' | 'descending') => {
    const pages: string[][] = []
    let pageToken: string | undefined
    do {
      const page = paginate(items, { limit, pageToken }, item => item, order)
      expect(page.total).toBe(6)
      pages.push(page.items)
      pageToken = page.nextPage
    } while (pageToken !== undefined)
    return pages
  }

  const own = ({ id }: { id: string }) => ({ id, by: 'own' })
  it.each([own, async (record: { id: string }) => own(record)])('prefer the view of this host (%#)', async show => {
    const others = ['c', 'b', 'c', 'e'].map(id => ({ id, by: 'other' }))
    const { items, total } = await paginateAll([{ id: 'b' }, { id: 'a' }], others, { limit: 3 }, show)
    expect([items.map(({ id, by }) => `${id} ${by}`), total]).toEqual([['a own', 'b own', 'c other'], 4])
  })

  it('include everything once, in order', () => {
    expect(all(2)).toEqual([
      ['a', 'b'],
      ['c', 'd'],
      ['e', 'ä'],
    ])
    expect(all(4, 'descending')).toEqual([
      ['ä', 'e', 'd', 'c'],
      ['b', 'a'],
    ])
    expect(all(6)).toHaveLength(1)
    expect(paginate([], { limit: 5 }, String)).toEqual({ items: [], total: 0 })
  })

  it.each([1, 7, 50])('of %i begin a long list, whatever its order', limit => {
    const sorted = Array.from({ length: 101 }, (_, at) => String(at).padStart(3, '0'))
    for (const step of [1, 37, 100]) {
      const mixed = sorted.map((_, at) => sorted[(at * step) % sorted.length] ?? '')
      expect(paginate(mixed, { limit }, String).items).toEqual(sorted.slice(0, limit))
    }
  })

  it('continue after the last item even if it was deleted, and include new ones', () => {
    const first = paginate(['a', 'b', 'c'], { limit: 2 }, item => item)
    const second = paginate(['a', 'bb', 'c'], { limit: 2, pageToken: first.nextPage }, item => item)
    expect(second).toEqual({ items: ['bb', 'c'], total: 3 })
    const beyond = paginate(['a'], { limit: 2, pageToken: first.nextPage }, item => item)
    expect(beyond).toEqual({ items: [], total: 1 })
  })

  it('reject invalid tokens', () => {
    for (const pageToken of ['!', 'YQ==', 'a b', '\u0000']) {
      expect(() => paginate(items, { limit: 1, pageToken }, item => item)).toThrow('pageToken')
    }
  })
})

describe('ETags', () => {
  const check = (header?: string) => {
    try {
      requireIfMatch({ headers: header === undefined ? {} : { 'if-match': header } }, 7)
      return 'ok'
    } catch (error) {
      return error instanceof Error && 'code' in error ? error.code : error
    }
  }

  it('are required, and have to be the current one', () => {
    expect(etagOf(7)).toBe('"7"')
    expect(check()).toBe('precondition_required')
    expect(['"7"', '"6", "7"', '*'].map(check)).toEqual(['ok', 'ok', 'ok'])
    expect(['"8"', '7', 'W/"8"', '', '"77"', '"8-gzip"'].map(check)).toEqual(Array(6).fill('etag_mismatch'))
  })

  it('are recognised behind a proxy that compresses', () => {
    expect(['W/"7"', '"7-gzip"', 'W/"7-br"', '"7;gzip"', '"6", W/"7"'].map(check)).toEqual(Array(5).fill('ok'))
  })
})

it('an accepted request names its task in the body and in `Location`', () => {
  const sent: unknown[] = []
  const reply = { code: (code: number) => sent.push(code), header: (...pair: string[]) => sent.push(pair) }
  expect(accepted(reply, { id: 't' })).toEqual({ taskId: 't' })
  expect(accepted(reply, { id: 't' }, 'r')).toEqual({ taskId: 't', resourceId: 'r' })
  expect(sent.slice(0, 2)).toEqual([202, ['location', '/api/v1/tasks/t']])
})
