import { createHash } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { Task } from '../core/tasks/task.schema.ts'
import type { Vm } from '../model/vms/vm.schema.ts'
import { type ApiClient, apiClient } from '../testing/api-client.ts'
import { type TestHost, testCluster } from '../testing/cluster.ts'
import { hashOf } from './chain.store.ts'
import type { Timeline, TimelineEntry } from './timeline.schema.ts'

const SOON = { timeout: 30_000 }
const PASSWORD = 'correct horse battery staple'

let cluster: Awaited<ReturnType<typeof testCluster>>
let alpha: TestHost
let bravo: TestHost
/** All requests go to alpha. */
let api: ApiClient
/** On bravo. */
let vm: Vm

beforeAll(async () => {
  cluster = await testCluster(['alpha', 'bravo'])
  ;[alpha, bravo] = cluster.hosts as [TestHost, TestHost]
  api = apiClient(alpha, await alpha.logIn())
  vm = await api.createVm({
    name: 'shop-1',
    hostId: 'bravo',
    memoryMiB: 512,
    disks: [{ name: 'root', sizeGiB: 1 }],
    nics: [],
  })
}, 120_000)
afterAll(() => cluster.close())

const timeline = async (query = ''): Promise<Timeline> => await api.get(`/timeline?${query}`)
const sentences = async (query = '') => (await timeline(query)).items.map(({ sentence }) => sentence)
const change = async (...request: Parameters<ApiClient['send']>): Promise<TimelineEntry | undefined> => {
  const { headers } = await api.send(...request)
  return (await timeline('kind=audit')).items.find(({ request }) => request?.id === headers['x-request-id'])
}
const verify = async (): Promise<Task> =>
  await api.get(`/tasks/${(await api.send('POST', '/audit/actions/verify')).json().taskId}?wait=60`)
const linksOf = (host: TestHost, owner: TestHost) =>
  host.deps.hostDb
    .prepare('SELECT count(*) FROM link JOIN chain ON chain.id = link.chain WHERE host_id = ?')
    .pluck()
    .get(owner.id)
const copied = async () => {
  await timeline()
  await expect.poll(() => linksOf(alpha, bravo) === linksOf(bravo, bravo), SOON).toBe(true)
}

describe('entries', () => {
  it('say who changed what, with names and old and new values', async () => {
    await api.send('POST', '/folders', { name: 'Shop' })
    expect(await change('PATCH', '/vms/shop-1', { memoryMiB: 1024, folderId: 'Shop' })).toMatchObject({
      sentence: 'admin changed shop-1',
      host: { name: 'bravo' },
      objects: [{ kind: 'vms', id: vm.id, name: 'shop-1' }],
      changes: expect.arrayContaining([
        { field: 'memoryMiB', from: '512', to: '1024', hidden: false },
        { field: 'folderId', from: null, to: 'Shop', hidden: false },
      ]),
    })
    expect((await change('PATCH', '/vms/shop-1', { template: true }))?.sentence).toBe(
      'admin converted shop-1 to a template',
    )
    await api.send('PATCH', '/vms/shop-1', { template: false })
    expect((await change('PATCH', '/folders/Shop', { name: 'Store' }))?.sentence).toBe('admin renamed Shop to Store')
    expect(await change('PATCH', '/vms/shop-1/disks/root', { name: 'system' })).toMatchObject({
      sentence: expect.stringMatching(/^admin .* a disk of shop-1$/),
      changes: [{ field: 'name', from: 'root', to: 'system' }],
    })
  })

  it('name what was created and deleted, and are found by that name', async () => {
    const created = await change('POST', '/users', { name: 'ada', role: 'operator', password: PASSWORD })
    expect(created?.changes).toContainEqual({ field: 'role', from: null, to: 'operator', hidden: false })
    await api.send('DELETE', '/users/ada')
    expect(await sentences('object=ADA')).toEqual(['admin deleted the user ada', 'admin created the user ada'])
    const { id } = (await api.send('POST', '/tokens', { name: 'ci', role: 'viewer' })).json().token
    expect((await change('DELETE', `/tokens/${id}`))?.sentence).toBe('admin deleted the token ci')
  })

  it('never contain a secret', async () => {
    const proxy = {
      url: 'http://ada:in-the-url@127.0.0.1:3128',
      user: 'ada',
      password: PASSWORD,
      exceptions: [],
      ca: null,
    }
    expect((await change('PUT', '/settings/proxy', proxy))?.changes).toEqual(
      expect.arrayContaining([
        { field: 'url', from: null, to: expect.stringContaining('127.0.0.1:3128'), hidden: false },
        { field: 'password', from: null, to: null, hidden: true },
      ]),
    )
    const { secret } = (await api.send('POST', '/tokens', { name: 'backup', role: 'viewer' })).json()
    await alpha.send('POST', '/api/v1/session', {}, { username: 'typed-in-the-wrong-field', password: PASSWORD })
    const stored = alpha.deps.hostDb.prepare('SELECT group_concat(body) FROM link').pluck().get()
    expect(stored).toContain('An unauthenticated client tried to log in')
    for (const text of [PASSWORD, 'in-the-url', 'wrong-field', secret]) expect(stored).not.toContain(text)
  })

  it('show a task in place of its request, and only what the role may read', async () => {
    const viewer = apiClient(alpha, await alpha.token('viewer'))
    await expect.poll(async () => (await api.get('/vms/shop-1')).state.taskId, SOON).toBeNull()
    await api.completed(api.send('POST', '/vms/shop-1/actions/start'))
    expect(await sentences(`object=${vm.id}&search=start`)).toEqual([expect.stringMatching(/^admin started .*shop-1$/)])
    expect(await sentences('object=shop-1&search=vm.start&kind=audit')).toEqual(['admin asked to start shop-1'])
    await viewer.send('POST', '/vms/shop-1/actions/stop')
    expect(await sentences('status=refused&object=shop-1')).toEqual([
      expect.stringMatching(/^The API token .* tried to stop shop-1$/),
    ])

    const { items }: Timeline = await viewer.get('/timeline')
    expect(items.map(({ kind }) => kind)).toContain('task')
    expect(items.map(({ kind }) => kind)).not.toContain('audit')
    expect((await viewer.get('/timeline?kind=audit')).items).toEqual([])
  })

  it('are paged without gaps or duplicates, and filtered by host, user and time', async () => {
    await copied()
    const { items } = await timeline('kind=audit')
    const paged: TimelineEntry[] = []
    for (
      let page = await timeline('kind=audit&limit=3');
      ;
      page = await timeline(`kind=audit&limit=3&pageToken=${page.nextPage}`)
    ) {
      paged.push(...page.items)
      if (page.nextPage === undefined) break
    }
    expect(paged).toEqual(items)
    const at = items[5]?.at ?? ''
    expect((await timeline(`kind=audit&since=${at}`)).items).toEqual(items.filter(entry => entry.at >= at))
    expect((await timeline(`kind=audit&until=${at}`)).items).toEqual(items.filter(entry => entry.at < at))
    expect((await timeline('kind=audit&hostId=bravo')).items).toEqual(
      items.filter(({ host }) => host?.name === 'bravo'),
    )
    expect(await sentences('user=Anonymous&status=refused')).toEqual(['An unauthenticated client tried to log in'])
    for (const query of ['kind=tasks', 'since=yesterday', 'pageToken=YWJj'])
      expect((await api.send('GET', `/timeline?${query}`)).statusCode).toBe(400)
  })

  it('say what was asked of a guest, without its secrets', async () => {
    const asked = async (action: string, body: object) =>
      (await change('POST', `/vms/shop-1/guest/actions/${action}`, body))?.changes.map(
        ({ field, to }) => `${field} ${to}`,
      )
    expect(await asked('run', { command: 'mysql --password=secret' })).toEqual(['program mysql'])
    expect(await asked('run', { command: 'PASSWORD=secret mysql' })).toEqual([])
    expect(await asked('set-password', { user: 'ada', password: PASSWORD })).toEqual(['user ada'])
  })

  it('do not call a command refused that outlasts its timeout', async () => {
    const { driver } = bravo.deps.features.vms.service.backups.context
    using _agent = vi.spyOn(driver, 'askAgent').mockResolvedValue({ pid: 1, exited: false })
    const entry = await change('POST', '/vms/shop-1/guest/actions/run', { command: ['sleep', '9'], timeoutSeconds: 1 })
    expect(entry).toMatchObject({ status: 'failed', message: expect.stringContaining('continues in the guest') })
  })

  it('about a volume are also in the timeline of its VM', async () => {
    const entry = await change('PATCH', `/volumes/${vm.config.disks[0]?.volumeId}`, { sizeBytes: 2 ** 31 })
    expect(entry?.objects.map(({ kind }) => kind)).toEqual(['volumes', 'vms'])
  })
})

describe('an export', () => {
  it('as JSON Lines can be verified without a host', async () => {
    const lines = (await api.send('GET', '/audit/export')).body
      .trim()
      .split('\n')
      .map(line => JSON.parse(line))
    expect(new Set(lines.map(({ record }) => record.host.name))).toEqual(new Set(['alpha', 'bravo']))
    for (const { chainId, seq, previous, hash, record } of lines) {
      expect(
        createHash('sha256')
          .update(`${previous}\n${JSON.stringify(record)}`)
          .digest('hex'),
      ).toBe(hash)
      expect(previous).toBe(lines.find(other => other.chainId === chainId && other.seq === seq - 1)?.hash ?? chainId)
    }
  })

  it('as CSV keeps names as text', async () => {
    for (const name of ['=1+1, "x"', '007', 'dec-1']) await api.send('POST', '/folders', { name })
    const { body } = await api.send('GET', '/audit/export?format=csv&search=folder')
    expect(body).toMatch(/^\uFEFFtime,host,user,sentence,/)
    for (const cell of [`"'=1+1, ""x"""`, `"'007"`, `"'dec-1"`]) expect(body).toContain(`,${cell},`)
  })
})

describe('copies', () => {
  it('cannot be written by a user', async () => {
    const response = await api.send('POST', '/cluster/timeline/copies', {
      chainId: vm.id,
      stream: 'changes',
      links: [],
    })
    expect(response.statusCode).toBe(404)
  })

  it('stand in for a host that is not responding, and catch up with it', async () => {
    await copied()
    const before = await timeline('hostId=bravo&kind=task,audit')
    await bravo.cutOff()
    const gap = { hostId: bravo.id, hostName: 'bravo', reason: 'not-responding', copiedSince: null }
    expect(await timeline('hostId=bravo&kind=task,audit')).toEqual({
      ...before,
      gaps: [{ ...gap, copiedUntil: expect.any(String) }],
    })
    expect((await api.send('GET', '/audit/export')).headers['content-disposition']).toContain('-incomplete.jsonl')

    await api.send('POST', '/folders', { name: 'Meanwhile' })
    await bravo.reconnect()
    await expect.poll(() => linksOf(bravo, alpha) === linksOf(alpha, alpha), SOON).toBe(true)
    await expect.poll(async () => (await timeline()).gaps, SOON).toEqual([])
  })
})

describe('verification', () => {
  it('passes, then finds a changed row and raises an alert', async () => {
    await copied()
    expect(await verify()).toMatchObject({ status: 'succeeded' })
    const replace = bravo.deps.hostDb.prepare(
      'UPDATE link SET body = replace(body, ?, ?) WHERE chain IN (SELECT id FROM chain WHERE host_id = ?)',
    )
    replace.run('admin converted shop-1', 'eve converted shop-1', bravo.id)
    expect((await verify()).error?.message).toMatch(
      /^The audit log was altered\. bravo: .* record \d+ \(.*\) was changed\.$/,
    )
    await expect
      .poll(() => sentences('kind=alert&status=critical'), SOON)
      .toContain('The audit log failed its verification')
    replace.run('eve converted shop-1', 'admin converted shop-1', bravo.id)
  })

  it('finds a chain that was rewritten with valid hashes, by its copy', async () => {
    await copied()
    const db = bravo.deps.hostDb
    const chainId = db.prepare("SELECT id FROM chain WHERE host_id = ? AND stream = 'changes'").pluck().get(bravo.id)
    let previous = String(chainId)
    for (const link of db
      .prepare<[unknown], { id: number; body: string }>('SELECT id, body FROM link WHERE chain = ? ORDER BY seq')
      .all(chainId)) {
      const body = link.body.replace('"to":"1024"', '"to":"768"')
      const hash = hashOf(previous, body)
      db.prepare('UPDATE link SET body = ?, previous = ?, hash = ? WHERE id = ?').run(body, previous, hash, link.id)
      previous = hash
    }
    db.prepare('UPDATE chain SET hash = ? WHERE id = ?').run(previous, chainId)
    expect((await verify()).error?.message).toContain('The records of bravo differ from their copy on alpha.')

    // With its next record the host notices it too, and continues with a new chain.
    await api.send('PATCH', '/vms/shop-1', { description: 'later' })
    await expect
      .poll(() => sentences('status=failed&user=system'), SOON)
      .toContain('The system could not verify the audit log')
    await api.send('PATCH', '/vms/shop-1', { description: 'still copied' })
    const copies = alpha.deps.hostDb.prepare('SELECT group_concat(body) FROM link').pluck()
    await expect.poll(() => String(copies.get()).includes('still copied'), SOON).toBe(true)
    expect(copies.get()).toContain('"to":"1024"')
  })
})
