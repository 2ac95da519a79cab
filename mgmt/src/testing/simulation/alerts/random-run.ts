import assert from 'node:assert/strict'
import { NotificationChannelCreate } from '../../../model/alerts/channel.schema.ts'
import { createChannelService } from '../../../monitoring/notifications/channel.service.ts'
import { sentLogStore } from '../../../monitoring/notifications/sent-log.store.ts'
import type { TimelineEntry } from '../../../timeline/timeline.schema.ts'
import { advance, elapsed, forgetTimers, within } from '../clock.ts'
import { randomFrom } from '../random.ts'
import { type Condition, createSite, type Site } from './site.ts'

const MINUTE = 60_000
const ROUNDS = 4
/** Longer than a flapping alert takes to be reported as resolved, after the longest back-off. */
const QUIET_MS = 12 * MINUTE
/** The time in which the hosts notice an outage or its end. */
const NOTICE_MS = MINUTE
const FAILURES: Condition[] = ['off', 'off', 'unplugged', 'isolated']

interface Outage {
  hostId: string
  from: number
  until: number
  /** It lasted through a quiet point with quorum. */
  mustBeKnown?: boolean
}

const isAbsence = ({ sentence }: TimelineEntry) => sentence.endsWith('is not responding')

function checkAlerts(site: Site, outages: readonly Outage[]): void {
  for (const reader of site.hosts.filter(({ condition }) => condition === 'up')) {
    const active = reader.alerts?.list().filter(({ endedAt }) => endedAt === null) ?? []
    for (const { id, name, condition } of site.hosts) {
      const about = (kind: string) => active.find(alert => alert.kind === kind && alert.resource.id === id)
      const lastMessage = (kind: string) =>
        site.messages.findLast(({ alert }) => alert.kind === kind && alert.resource.id === id)?.alert.endedAt
      if (id === reader.id) {
        assert.equal(about('cut-off') !== undefined, !site.hasQuorum(), `${name} reports its quorum`)
        assert.equal(lastMessage('cut-off') === null, !site.hasQuorum(), `the last message on the quorum of ${name}`)
      }
      if (!site.hasQuorum()) continue
      const absence = about('host-unreachable')
      assert.equal(absence !== undefined, condition !== 'up', `${reader.name} reports whether ${name} responds`)
      if (absence?.acknowledged) {
        const acknowledgedAt = Date.parse(absence.acknowledged.at)
        const during = outages.filter(each => each.hostId === id && each.until > acknowledgedAt - NOTICE_MS)
        // A return that nobody could notice does not count.
        const gaps = during.slice(1).map((each, index) => site.quorumMsBetween(during[index]?.until ?? 0, each.from))
        assert.ok(Math.max(0, ...gaps) < 1.5 * NOTICE_MS, `a new outage of ${name} counts as acknowledged`)
      } else assert.equal(lastMessage('host-unreachable') === null, condition !== 'up', `the last message on ${name}`)
    }
  }
}

async function checkHistory(site: Site, outages: readonly Outage[], before: readonly TimelineEntry[]) {
  const entries = await site.timeline()
  for (const entry of before)
    assert.deepEqual(
      entries.find(({ id }) => id === entry.id),
      entry,
      'an entry has changed',
    )
  for (const { id, name, condition } of site.hosts) {
    const own = outages.filter(({ hostId }) => hostId === id)
    const wasDownAt = (at: string) =>
      own.some(({ from, until }) => from <= Date.parse(at) && Date.parse(at) <= until + NOTICE_MS)
    for (const { alert } of site.messages.filter(each => each.alert.resource.id === id))
      assert.ok(alert.kind !== 'host-unreachable' || wasDownAt(alert.raisedAt), `a false message on ${name}`)

    const listed = entries.filter(entry => isAbsence(entry) && entry.host?.id === id)
    for (const [index, { status, at }] of listed.entries()) {
      assert.equal(status, index % 2 === 0 ? 'critical' : 'resolved', `the entries of ${name} alternate`)
      assert.ok(status === 'resolved' || wasDownAt(at), `the timeline has an outage of ${name} that did not happen`)
    }
    for (const { from, until, mustBeKnown } of own) {
      const isListed = ({ status, at }: TimelineEntry, index: number) =>
        status === 'critical' && Date.parse(at) < until && !(Date.parse(listed[index + 1]?.at ?? '') < from)
      assert.ok(!mustBeKnown || listed.some(isListed), `the timeline lacks an outage of ${name}`)
    }
    if (!site.hasQuorum()) continue
    assert.equal(listed.length % 2 === 1, condition !== 'up', `the last entry on ${name}`)
    const ofQuorum = entries.findLast(({ sentence }) => sentence.endsWith(`read-only on ${name}`))
    assert.ok(condition !== 'up' || ofQuorum?.status !== 'critical', `the last entry on the quorum of ${name}`)
  }
  return entries
}

/** Hosts fail, are cut off and return, and an administrator acknowledges alerts. Rejects when an account of it is wrong. */
export async function randomRun(seed: number, trace: (text: string) => void): Promise<void> {
  forgetTimers()
  const random = randomFrom(seed)
  const site = createSite(['alpha', 'bravo', 'charlie', 'delta', 'echo'].slice(0, random.oneIn(3) ? 5 : 3), random)
  const say = (text: string) => trace(`${(elapsed() / 1000).toFixed(0).padStart(5)} s  ${text}`)
  const outages: Outage[] = []

  const act = async () => {
    const host = random.pick(site.hosts) ?? assert.fail()
    const alert =
      host.condition === 'up' && host.alerts?.list().find(each => each.kind === 'host-unreachable' && !each.endedAt)
    if (alert && random.oneIn(2)) {
      say(`"${alert.title}" is acknowledged`)
      return void within(host.life, () => host.alerts?.acknowledge(alert.id, '', { name: 'admin' }).catch(() => {}))
    }
    // Mostly one host at a time, and often the same one again.
    const down = site.hosts.find(({ condition }) => condition !== 'up')
    const again = site.hosts.find(({ id }) => id === outages.at(-1)?.hostId)
    const target = (random.oneIn(4) ? undefined : (down ?? again)) ?? host
    const condition = target.condition === 'up' || random.oneIn(5) ? (random.pick(FAILURES) ?? 'off') : 'up'
    const outage = outages.find(({ hostId, until }) => hostId === target.id && until === Infinity)
    if (outage === undefined) outages.push({ hostId: target.id, from: Date.now(), until: Infinity })
    else if (condition === 'up') outage.until = Date.now()
    say(`${target.name} is ${condition}`)
    await site.set(target, condition)
  }

  try {
    for (const host of site.hosts) await site.set(host, 'up')
    const core = site.hosts[0]?.core ?? assert.fail()
    const channel = { name: 'chat', type: 'slack', url: 'http://chat.test', minSeverity: 'critical' }
    await createChannelService(core, sentLogStore(core), site.hosts[0]?.cluster ?? assert.fail()).create(
      NotificationChannelCreate.parse(channel),
    )
    await advance(3 * MINUTE)
    let entries: TimelineEntry[] = []
    for (let round = 0; round < ROUNDS; round++) {
      for (let step = random.below(8); step >= 0; step--) {
        await act()
        await advance(random.below(random.oneIn(3) ? 30_000 : 4 * MINUTE))
      }
      await advance(QUIET_MS)
      for (const outage of outages) outage.mustBeKnown ||= outage.until === Infinity && site.hasQuorum()
      say('quiet')
      checkAlerts(site, outages)
      entries = await checkHistory(site, outages, entries)
    }
  } finally {
    for (const { at, alert } of site.messages)
      trace(`message ${new Date(at).toISOString()} ${alert.title} ${alert.endedAt}`)
    for (const { at, sentence } of await site.timeline()) trace(`entry ${at} ${sentence}`)
    await site.close()
  }
}
