import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo, Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { openSingleton } from '../core/kinds/record-store.ts'
import { joinStreams } from '../core/lib/join-streams.ts'
import { oneTimeCertificate } from '../system/openssl.ts'
import { freePort } from '../testing/ports.ts'
import { pairSites, type TestSite, testSite, untilConnected, untilStatus } from '../testing/sites.ts'
import { send } from './link/messages.ts'
import { accept, dial } from './link/transport.ts'
import { pairingRecord } from './site.kind.ts'

const LONG = { timeout: 120_000 }
const NEVER = new AbortController().signal
let hq: TestSite
let edge: TestSite
let third: TestSite
let siteId: string

beforeAll(async () => {
  hq = await testSite('hq')
  edge = await testSite('edge')
  third = await testSite('third')
}, LONG.timeout)
afterAll(async () => void (await Promise.all([hq, edge, third].map(site => site.close()))))

const addressOf = ({ port }: { port: number }) => `127.0.0.1:${port}`
const codeOf = async ({ api }: TestSite): Promise<string> =>
  (await api.send('POST', '/sites/actions/make-code', {})).json().code
const pair = async (from: TestSite, address: string, code: string, name?: string) =>
  (await from.api.send('POST', '/sites', { address, code, name, accepts: { role: 'administrator' } })).json()
const counts = () => Promise.all([hq, edge, third].map(async ({ api }) => (await api.get('/sites')).total))
const dialHq = async (path: string) =>
  await dial({ host: '127.0.0.1', port: hq.port }, path, await oneTimeCertificate(), NEVER)

/** A server that speaks the protocol with a key of its own. */
async function stranger(serve: (socket: TLSSocket) => unknown): Promise<string> {
  const keyPair = await oneTimeCertificate()
  const server = createServer({ key: keyPair, cert: keyPair })
  server.on('upgrade', (_request, socket) => accept(socket as Socket, keyPair).then(serve, () => socket.destroy()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return addressOf(server.address() as AddressInfo)
}

describe('pairing', LONG, () => {
  it('is refused with a wrong, replaced or expired code, a bad address, and the site itself', async () => {
    const [replaced, code] = [await codeOf(hq), await codeOf(hq)]
    expect((await pair(edge, addressOf(hq), replaced)).message).toContain('The code is wrong')
    expect((await pair(edge, 'hq example', code)).message).toContain('The address is not valid')
    expect((await pair(edge, '127.0.0.1:1', code)).message).toContain('No service is listening')
    expect((await pair(hq, addressOf(hq), code)).message).toContain('belongs to this site')
    const validUntil = new Date(0).toISOString()
    await openSingleton(hq.deps.core.store, pairingRecord).change(now => now && { ...now.value, validUntil })
    expect((await pair(edge, addressOf(hq), code)).message).toContain('has expired')
    expect(await counts()).toEqual([0, 0, 0])
  })

  it('is refused on the customer port', async () => {
    const code = await codeOf(third)
    const port = await freePort()
    expect(
      (await third.api.send('PUT', '/settings/customer-port', { enabled: true, port, sources: [] })).statusCode,
    ).toBe(200)
    expect((await pair(edge, addressOf({ port }), code)).message).toContain('closed the connection')
  })

  it('is refused through a host in between, and with one that only claims to know the code', async () => {
    const code = await codeOf(hq)
    const between = await stranger(async socket => joinStreams(socket, await dialHq('pairing')))
    expect((await pair(edge, between, code)).message).toContain('The code is wrong')
    const pretender = await stranger(socket =>
      send(socket.resume(), { result: { name: 'hq', hostIds: [], proof: 'x' } }),
    )
    expect((await pair(edge, pretender, code)).message).toContain('does not know the code')
    expect(await counts()).toEqual([0, 0, 0])
  })

  it('takes an address and a code as they are typed, and each code once', async () => {
    const code = await codeOf(hq)
    const site = await pair(edge, ` https://${addressOf(hq)}/ `, ` ${code.toLowerCase().replaceAll('-', ' ')}\n`)
    expect(site).toMatchObject({ name: 'hq' })
    siteId = site.id
    await untilConnected(siteId, hq, edge)
    expect((await pair(third, addressOf(hq), code)).message).toContain('was used already')
    for (const { api } of [hq, edge]) {
      const shown = await Promise.all(['/sites', '/timeline', '/audit', '/settings/secrets'].map(api.get))
      expect(JSON.stringify(shown)).not.toMatch(new RegExp(`PRIVATE KEY|${code.replaceAll('-', '.')}`, 'i'))
    }
  })

  it('is refused a second time, in either direction, and under a name that is in use', async () => {
    expect((await pair(edge, addressOf(hq), await codeOf(hq))).message).toContain('have been paired before')
    expect((await pair(hq, addressOf(edge), await codeOf(edge))).message).toContain('have been paired before')
    expect((await pair(edge, addressOf(third), await codeOf(third), 'HQ')).code).toBe('name_taken')
    expect(await counts()).toEqual([1, 1, 0])
  })
})

describe('a link', LONG, () => {
  it('ends a connection with another key before it has sent anything', async () => {
    const socket = await dialHq(`${siteId}/control/calls`)
    const received: Buffer[] = []
    await new Promise(closed => socket.on('data', piece => received.push(Buffer.from(piece))).once('close', closed))
    expect(received).toEqual([])
  })

  it('outlasts a renewed certificate and restarts, but takes no other host for its partner', async () => {
    const before = (await hq.api.get('/certificate')).fingerprint256
    await hq.api.send('POST', '/certificate/actions/renew', {})
    await expect.poll(async () => (await hq.api.get('/certificate')).fingerprint256, LONG).not.toBe(before)
    await edge.api.send('PATCH', '/sites/hq', { address: await stranger(socket => socket.resume()) })
    await edge.restart()
    await untilStatus('unreachable', siteId, edge)
    expect((await edge.api.get('/sites/hq')).state.problem).toContain('does not have the key of this link')
    await edge.api.send('PATCH', '/sites/hq', { address: addressOf(hq) })
    await untilConnected(siteId, hq, edge)
    await hq.restart()
    await untilConnected(siteId, hq, edge)
  })

  it('leads to no third site', async () => {
    const thirdId = await pairSites(edge, third)
    expect((await hq.api.get('/sites/edge/api/sites')).items).toMatchObject([{ name: 'hq' }])
    for (const path of [`sites/${thirdId}`, 'sites/third/api/vms', `%73ites/${thirdId}/vms`, `sites/${siteId}/api/vms`])
      expect((await hq.api.send('GET', `/sites/edge/api/${path}`)).statusCode, path).toBe(403)
  })

  it('changes no replicas between the other site and a third', async () => {
    const ways = [
      [edge, 'third', 'replications'],
      [third, 'edge', 'standby-vms'],
    ] as const
    for (const [{ api }, to, collection] of ways) {
      const vm = await api.createVm({ name: `to-${to}`, disks: [{ sizeGiB: 1 }] })
      const created = await api.send('POST', '/replications', { name: vm.name, vmId: vm.id, siteId: to })
      expect(created.statusCode, created.body).toBe(201)
      const { id } = created.json()
      expect((await hq.api.send('DELETE', `/sites/edge/api/${collection}/${id}`)).statusCode).toBe(403)
      await expect.poll(async () => (await api.send('DELETE', `/replications/${id}`)).statusCode, LONG).toBe(404)
    }
    expect((await edge.api.get('/audit')).items).toContainEqual(
      expect.objectContaining({ who: 'site:third', action: 'replication.attach' }),
    )
  })

  it('that was removed while it was down can be made again once both sides have removed it', async () => {
    third.cut()
    await edge.api.send('DELETE', '/sites/third')
    third.restore()
    const problem = async () => (await third.api.get('/sites/edge')).state.problem
    await expect.poll(problem, LONG).toContain('It may have been removed there')
    expect((await pair(edge, addressOf(third), await codeOf(third))).message).toContain('remove the site edge at third')
    expect(await counts()).toEqual([1, 1, 1])
    await third.api.send('DELETE', '/sites/edge')
    await pairSites(third, edge)
    expect((await hq.api.get('/sites/edge/api/hosts')).total).toBe(1)
  })
})
