import type { Readable } from 'node:stream'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { ApiEvent } from './event.schema.ts'
import { eventStream } from './event-stream.ts'
import { createEventHub } from './hub.ts'

const options = {
  after: undefined,
  shown: (event: ApiEvent) => event,
  stillAllowed: () => true,
  heartbeatMs: 60_000,
  maxBuffered: 10_000,
}

/** All data that is waiting in a stream. */
function textOf(stream: Readable): string {
  let text = ''
  for (let chunk = stream.read(); chunk !== null; chunk = stream.read()) text += chunk
  return text
}

describe('event hub', () => {
  it('numbers events and passes them to every listener', () => {
    const hub = createEventHub()
    const [a, b]: [ApiEvent[], ApiEvent[]] = [[], []]
    hub.subscribe(
      undefined,
      event => a.push(event),
      () => {},
    )
    const stop = hub.subscribe(
      undefined,
      event => b.push(event),
      () => {},
    )
    hub.resource('vms', '1', 'created')
    stop()
    hub.resource('vms', '1', 'deleted')
    expect(a.map(event => event.type === 'resource' && event.change)).toEqual(['created', 'deleted'])
    expect(a[1]?.seq).toBe((a[0]?.seq ?? 0) + 1)
    expect(b).toEqual(a.slice(0, 1))
  })

  it('replays the events after a number, and reports when they are no longer buffered or from a previous run', () => {
    const hub = createEventHub(10)
    const begin = hub.seq
    for (let index = 0; index < 25; index++) hub.resource('vms', String(index), 'updated')
    const ids: string[] = []
    let lost = 0
    const subscribe = (after: number) =>
      hub.subscribe(
        after,
        event => event.type === 'resource' && ids.push(event.id),
        () => lost++,
      )
    subscribe(hub.seq - 3)
    expect([ids, lost]).toEqual([['22', '23', '24'], 0])
    subscribe(begin)
    subscribe(hub.seq + 1)
    expect(lost).toBe(2)
  })

  it('removes a listener that throws, and continues for the others', () => {
    const hub = createEventHub()
    let lost = 0
    let received = 0
    hub.subscribe(
      undefined,
      () => {
        throw new Error('full')
      },
      () => lost++,
    )
    hub.subscribe(
      undefined,
      () => received++,
      () => {},
    )
    hub.resource('vms', '1', 'created')
    hub.resource('vms', '1', 'updated')
    expect([lost, received]).toEqual([1, 2])
  })
})

describe('event stream', () => {
  it('starts with ready, followed by numbered events', () => {
    const hub = createEventHub()
    const first = hub.seq
    const stream = eventStream(hub, options)
    hub.resource('vms', 'x', 'created')
    const text = textOf(stream)
    expect(text).toMatch(
      new RegExp(`^id: ${first}\nevent: ready\ndata: {.*}\n\nid: ${first + 1}\nevent: resource\ndata: {`),
    )
    stream.destroy()
  })

  it('says for how long nothing has changed', () => {
    const now = vi.spyOn(performance, 'now').mockReturnValue(1_000)
    onTestFinished(() => now.mockRestore())
    const hub = createEventHub()
    now.mockReturnValue(5_000)
    hub.resource('vms', 'x', 'created')
    now.mockReturnValue(5_300)
    const stream = eventStream(hub, options)
    expect(textOf(stream)).toContain('event: ready\ndata: {"unchangedMs":300}\n')
    stream.destroy()
  })

  it('starts with the replay after Last-Event-ID, in order', () => {
    const hub = createEventHub()
    const after = hub.seq
    hub.resource('vms', 'x', 'created')
    hub.resource('vms', 'y', 'created')
    const stream = eventStream(hub, { ...options, after })
    hub.resource('vms', 'z', 'created')
    const ids = textOf(stream).match(/^id: \d+/gm)
    expect(ids).toEqual([0, 1, 2, 3].map(step => `id: ${after + step}`))
    stream.destroy()
  })

  it('asks a client that has missed events to fetch everything again, and continues live', () => {
    const hub = createEventHub()
    const stream = eventStream(hub, { ...options, after: 1 })
    hub.resource('vms', 'z', 'created')
    expect(textOf(stream)).toMatch(/^id: \d+\nevent: lost\n(.|\n)*event: resource/)
    stream.destroy()
  })

  it('does not replay more than a client can receive at once, which would disconnect it every time', () => {
    const hub = createEventHub()
    const after = hub.seq
    for (let index = 0; index < 200; index++) hub.resource('vms', 'x'.repeat(100), 'updated')
    const stream = eventStream(hub, { ...options, after })
    hub.resource('vms', 'z', 'created')
    expect(stream.destroyed).toBe(false)
    expect(textOf(stream)).toMatch(/^id: \d+\nevent: lost\ndata: {}\n\nid: \d+\nevent: resource\n.*"z"/)
    stream.destroy()
  })

  it('disconnects a client that does not read', () => {
    const hub = createEventHub()
    const stream = eventStream(hub, options)
    stream.on('error', () => {})
    for (let index = 0; index < 1000 && !stream.destroyed; index++) hub.resource('vms', 'x'.repeat(100), 'updated')
    expect(stream.destroyed).toBe(true)
    expect(stream.readableLength).toBeLessThan(11_000)
  })

  it('hides events that the client has no permission for', () => {
    const hub = createEventHub()
    const stream = eventStream(hub, {
      ...options,
      shown: event => (event.type === 'resource' && event.kind === 'tokens' ? undefined : event),
    })
    hub.resource('tokens', 't', 'created')
    hub.resource('vms', 'v', 'created')
    const text = textOf(stream)
    expect(text).not.toContain('tokens')
    expect(text).toContain('vms')
    stream.destroy()
  })
})
