import { QueryClient, QueryObserver } from '@tanstack/react-query'
import { expect, it, onTestFinished, vi } from 'vitest'
import { followEvents } from './events.ts'

/** A page that has fetched two lists, and whose event stream is not open yet. */
async function openingPage() {
  const source = Object.assign(new EventTarget(), { close() {} })
  vi.stubGlobal(
    'EventSource',
    new Proxy(EventTarget, {
      construct: () => source,
    }),
  )
  onTestFinished(() => void vi.unstubAllGlobals())
  const client = new QueryClient()
  const fetches = { volumes: 0, images: 0 }
  for (const kind of ['volumes', 'images'] as const) {
    const list = new QueryObserver(client, { queryKey: [kind, 'list'], queryFn: async () => [++fetches[kind]] })
    onTestFinished(list.subscribe(() => {}))
  }
  onTestFinished(followEvents(client, () => {}))
  await expect.poll(() => fetches).toEqual({ volumes: 1, images: 1 })
  const send = (type: string, data: object) =>
    source.dispatchEvent(new MessageEvent(type, { data: JSON.stringify(data) }))
  return { fetches, send }
}

it('fetches lists again when something changed before the event stream started', async () => {
  const { fetches, send } = await openingPage()
  send('ready', { unchangedMs: 0 })
  await expect.poll(() => fetches).toEqual({ volumes: 2, images: 2 })
})

it('fetches no list twice when nothing has changed since the page was loaded', async () => {
  const { fetches, send } = await openingPage()
  send('ready', { unchangedMs: performance.now() + 60_000 })
  send('resource', { type: 'resource', kind: 'images', id: 'a', change: 'created' })
  await expect.poll(() => fetches.images).toBe(2)
  expect(fetches.volumes).toBe(1)
})
