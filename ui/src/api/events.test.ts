import { QueryClient, QueryObserver } from '@tanstack/react-query'
import { expect, it, onTestFinished, vi } from 'vitest'
import { followEvents } from './events.ts'

it('shows a change between the first fetch of a list and the start of the event stream', async () => {
  let open = () => {}
  class Source extends EventTarget {
    set onopen(listener: () => void) {
      open = listener
    }
    close() {}
  }
  vi.stubGlobal('EventSource', Source)
  onTestFinished(() => void vi.unstubAllGlobals())
  const client = new QueryClient()
  let phase = 'creating'
  const list = new QueryObserver(client, { queryKey: ['volumes', 'list'], queryFn: async () => [phase] })
  onTestFinished(list.subscribe(() => {}))
  onTestFinished(followEvents(client, () => {}))
  const shown = () => list.getCurrentResult().data
  await expect.poll(shown).toEqual(['creating'])

  phase = 'ready'
  open()
  await expect.poll(shown).toEqual(['ready'])
})
