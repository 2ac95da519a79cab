import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { ApiEvent } from '../../core/events/event.schema.ts'
import { newId } from '../../core/lib/id.ts'
import { type TestHost, testCluster } from '../../testing/cluster.ts'
import { stopwatch } from '../../testing/stopwatch.ts'

type Listed = { id: string; name: string; state: { hostName: string; power: string; problem: string | null } }

describe('lists of a cluster', () => {
  let cluster: Awaited<ReturnType<typeof testCluster>>
  let alpha: TestHost
  let bravo: TestHost
  let headers: { authorization: string }
  beforeAll(async () => {
    cluster = await testCluster(['alpha', 'bravo'], { seed: 3 })
    const [first, second] = cluster.hosts
    if (first === undefined || second === undefined) throw new Error('no hosts')
    alpha = first
    bravo = second
    headers = await alpha.token('administrator')
  }, 60_000)
  afterAll(() => cluster.close())

  const get = async (path: string) => (await alpha.send('GET', `/api/v1/${path}`, headers)).json()
  const vms = async (query = ''): Promise<Listed[]> => (await get(`vms${query}`)).items
  const ofBravo = () => bravo.deps.features.vms.service.list()

  it('contain the resources of all hosts, filtered, sorted and paged as one', async () => {
    const own = alpha.deps.features.vms.service.list()
    const ids = [...own, ...ofBravo()].map(({ id }) => id).sort()
    await expect.poll(async () => (await vms()).map(({ id }) => id)).toEqual(ids)
    const first = await get('vms?limit=4')
    const rest = await get(`vms?limit=4&pageToken=${first.nextPage}`)
    expect([first.total, rest.nextPage, [...first.items, ...rest.items].map(({ id }) => id)]).toEqual([
      ...[6, undefined, ids],
    ])
    expect((await vms(`?hostId=${bravo.id}`)).map(({ state }) => state.hostName)).toEqual(Array(3).fill('bravo'))
    expect((await get('hosts')).items.map(({ name }: Listed) => name)).toEqual(['alpha', 'bravo'])
    for (const kind of ['volumes', 'images', 'pools', 'networks', 'uploads', 'exports', 'tasks', 'changes']) {
      const { items } = await get(kind)
      expect([kind, new Set(items.map(({ id }: Listed) => id)).size]).toEqual([kind, items.length])
    }
    const pools = (await get('pools')).items.map(({ config }: { config: { hostId: string } }) => config.hostId)
    expect(pools).toEqual(expect.arrayContaining([alpha.id, bravo.id]))
  })

  it('follow changes on other hosts, and publish them here once', async () => {
    const seen: ApiEvent[] = []
    const stop = alpha.deps.core.events.subscribe(
      undefined,
      event => seen.push(event),
      () => {},
    )
    const { taskId, resourceId } = (
      await bravo.send('POST', '/api/v1/vms', headers, { name: 'new-there', hostId: bravo.id })
    ).json()
    const ended = () => seen.filter(event => event.type === 'task' && event.task.status === 'succeeded')
    await expect.poll(ended).toHaveLength(1)
    expect(ended()).toMatchObject([{ task: { id: taskId } }])
    expect((await vms()).map(({ id }) => id)).toContain(resourceId)
    expect((await get('tasks')).items.map(({ id }: Listed) => id)).toContain(taskId)
    const numbers = seen.map(({ seq }) => seq)
    expect(numbers).toEqual([...numbers].sort((a, b) => a - b))
    stop()
  })

  it('of the audit log are sorted by time, page by page', async () => {
    for (const [index, host] of [alpha, bravo, bravo, alpha, bravo].entries()) {
      const body = { name: `audited-${index}`, sizeBytes: 1_048_576, poolId: newId() }
      await host.send('POST', '/api/v1/volumes', headers, body)
    }
    const seen: { at: string; requestId: string; hostId: string }[] = []
    let next = ''
    do {
      const page = await get(`audit?limit=2${next}`)
      expect(page.total).toBe(alpha.deps.audit.count() + bravo.deps.audit.count())
      seen.push(...page.items)
      next = page.nextPage === undefined ? '' : `&pageToken=${page.nextPage}`
    } while (next !== '')
    expect(new Set(seen.map(({ requestId }) => requestId)).size).toBe(
      alpha.deps.audit.count() + bravo.deps.audit.count(),
    )
    expect(seen.map(({ at }) => at)).toEqual(
      seen
        .map(({ at }) => at)
        .sort()
        .reverse(),
    )
    expect(new Set(seen.map(({ hostId }) => hostId))).toEqual(new Set([alpha.id, bravo.id]))
  })

  it('of settings that each host has are requested with its id', async () => {
    const own = await get('certificate')
    const other = await get(`certificate?hostId=${bravo.id}`)
    expect(other.fingerprint256).toBe(bravo.deps.certificate.describe().fingerprint256)
    expect(own.fingerprint256).not.toBe(other.fingerprint256)
    expect((await get(`certificate?hostId=${newId()}`)).code).toBe('not_found')
  })

  it('continue without a host that does not respond, and name it', async () => {
    const [vm] = ofBravo()
    await bravo.cutOff()
    const shown = async () => (await vms()).find(({ id }) => id === vm?.id)?.state
    await expect.poll(shown).toMatchObject({ power: 'unknown', hostName: 'bravo' })
    expect((await shown())?.problem).toMatch(/^The host bravo is not responding \(since .* UTC\)/)
    const one = await alpha.send('GET', `/api/v1/vms/${vm?.id}`, headers)
    expect([one.statusCode, one.json().state.power, one.json().name]).toEqual([200, 'unknown', vm?.name])
    for (const kind of ['volumes', 'images', 'pools', 'networks', 'hosts', 'tasks']) await get(kind)
    const hosts: { name: string; state: { status: string } }[] = (await get('hosts')).items
    expect(hosts.map(({ name, state }) => [name, state.status])).toEqual([
      ['alpha', 'online'],
      ['bravo', 'offline'],
    ])
    using watch = stopwatch()
    const change = await alpha.send('POST', `/api/v1/vms/${vm?.id}/actions/start`, headers)
    expect([change.statusCode, change.json().code, change.headers['retry-after']]).toEqual([503, 'unavailable', '5'])
    expect(change.json().message).toContain('The host bravo is not responding')
    expect(watch.waitedMs()).toBeLessThan(1_000)
    await bravo.reconnect()
    await expect.poll(shown).toMatchObject({ power: vm?.state.power, problem: null })
  })
})
