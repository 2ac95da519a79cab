import { randomBytes } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { afterAll, describe, expect, it, vi } from 'vitest'
import { z } from 'zod'
import { accessTo, type SimulatedHost, simulatedHost } from '../testing/simulated-hosts.ts'
import { untilConnected } from '../testing/sites.ts'
import { Site, SiteCode } from './site.schema.ts'

const LONG = { timeout: 300_000 }
const PATIENTLY = { timeout: 120_000, interval: 250 }
const WHO = { name: 'test.who', request: z.null(), response: z.string() }
const DATA = randomBytes(3 * 1024 ** 2)

const running = new Set<SimulatedHost>()
const linkOf = ({ deps }: SimulatedHost) => deps.features.sites.service
afterAll(async () => void (await Promise.all([...running].map(host => host.close()))), LONG.timeout)

async function start(name: string): Promise<SimulatedHost> {
  const host = await simulatedHost(name)
  running.add(host)
  linkOf(host).handleStream(WHO, async () => ({ response: host.id, use: stream => stream.end(DATA).resume() }))
  return host
}

async function pair(dialled: SimulatedHost, dialling: SimulatedHost): Promise<string> {
  const accepts = { role: 'administrator' }
  const { code } = SiteCode.parse((await dialled.api('POST', '/sites/actions/make-code', { accepts })).body)
  return Site.parse((await dialling.api('POST', '/sites', { address: dialled.address, code, accepts })).body).id
}

/** A stream to that very host, and a request that only it can serve. */
async function expectReaches(from: SimulatedHost, siteId: string | null, to: SimulatedHost): Promise<void> {
  const { response, stream } = await linkOf(from).openStream(siteId, WHO, null, { hostId: to.id })
  expect([response, (await buffer(stream)).equals(DATA)]).toEqual([to.id, true])
  if (siteId !== null)
    expect(await from.api('GET', `/sites/${siteId}/api/hosts/${to.id}/time`)).toMatchObject({ status: 200 })
}

describe('a cluster that dials one site, and is dialled by another', LONG, () => {
  let holder: SimulatedHost
  let second: SimulatedHost
  let third: SimulatedHost
  let hub: SimulatedHost
  const partners = new Map<string, SimulatedHost>()

  const expectLinked = async (...members: SimulatedHost[]) => {
    for (const [siteId, partner] of partners) {
      await untilConnected(siteId, partner, ...members)
      for (const member of members) {
        await vi.waitFor(() => expectReaches(member, siteId, partner), PATIENTLY)
        await vi.waitFor(() => expectReaches(partner, siteId, member), PATIENTLY)
      }
    }
  }

  it('keeps the links of its first host, and every host that is added uses them', async () => {
    const members = [await start('alpha'), await start('bravo'), await start('charlie')] as const
    // The lowest id dials, and is also the one that is dialled.
    ;[holder, second, third] = members.toSorted((a, b) => (a.id < b.id ? -1 : 1)) as [...typeof members]
    hub = await start('hub')
    const shop = await start('shop')
    partners.set(await pair(hub, holder), hub).set(await pair(holder, shop), shop)
    for (const host of [second, third])
      expect(await holder.run('POST', '/cluster/members', accessTo(host))).toMatchObject({ status: 'succeeded' })
    await expectLinked(holder, second, third)
    await expectReaches(second, null, third)
  })

  it('admits no host that has sites of its own', async () => {
    const { body } = await holder.api('POST', '/cluster/plans', accessTo(hub))
    expect(body).toMatchObject({ obstacles: [expect.stringContaining('Remove that site first')] })
  })

  it('keeps both links when their holder fails', async () => {
    await vi.waitFor(async () => {
      expect((await second.cluster()).members.filter(({ voter }) => voter)).toHaveLength(3)
      for (const [id, partner] of partners) expect(linkOf(partner).find(id)?.state.summary?.onlineHosts).toBe(3)
    }, PATIENTLY)
    running.delete(holder)
    await holder.close()
    await expectLinked(second, third)
  })

  it('keeps them when the next holder leaves, which takes none along', async () => {
    const confirmName = (await third.cluster()).members.find(({ id }) => id === holder.id)?.name
    const declareGone = () => third.run('POST', `/cluster/members/${holder.id}/actions/declare-gone`, { confirmName })
    // The links can move before gossip reports the host as offline, and until then this is refused.
    expect(await vi.waitFor(declareGone, PATIENTLY)).toMatchObject({ status: 'succeeded' })
    const remove = () => third.api('DELETE', `/cluster/members/${second.id}`)
    await vi.waitFor(async () => expect(await remove()).toMatchObject({ status: 202 }), PATIENTLY)
    await vi.waitFor(async () => expect((await second.cluster()).id).toBeNull(), PATIENTLY)
    await vi.waitFor(() => expect(linkOf(second).list()).toEqual([]), PATIENTLY)
    await expectLinked(third)
  })
})
