import { describe, expect, it } from 'vitest'
import { type ClusterHost, type Voter, type VoterStep, votersPlan, votersWanted } from './voters.plan.ts'

const host = (hostId: string, more: Partial<ClusterHost> = {}): ClusterHost => ({ hostId, isAlive: true, ...more })
const voter = (hostId: string): Voter => ({ hostId, isLearner: false })
const learner = (hostId: string): Voter => ({ hostId, isLearner: true })

/** The effect of a step in etcd. */
function carryOut(members: readonly Voter[], step: VoterStep): Voter[] {
  if (step.do === 'add') return [...members, learner(step.hostId)]
  const others = members.filter(({ hostId }) => hostId !== step.hostId)
  return step.do === 'promote' ? [...others, voter(step.hostId)] : others
}

/** All steps until there is nothing left to do. */
function steps(hosts: readonly ClusterHost[], members: readonly Voter[]) {
  const taken: string[] = []
  let now = [...members]
  for (let step = votersPlan(hosts, now); step !== undefined; step = votersPlan(hosts, now)) {
    taken.push(`${step.do} ${step.hostId}`)
    now = carryOut(now, step)
    if (taken.length > 100) throw new Error(`no end: ${taken.slice(-6).join(', ')}`)
  }
  return { taken, members: now }
}

describe('the plan for the voters', () => {
  it('has one for one or two hosts, three from the third host on, and five from the fifth', () => {
    expect([1, 2, 3, 4, 5, 64].map(count => votersWanted(count))).toEqual([1, 1, 3, 3, 5, 5])
    expect(steps([host('a'), host('b')], [voter('a')]).taken).toEqual([])
    expect(steps([host('a'), host('b'), host('c')], [voter('a')]).taken).toEqual([
      'add b',
      'promote b',
      'add c',
      'promote c',
    ])
  })

  it('adds the first eligible host, so that callers can start with another one', () => {
    const [a, b, c] = ['a', 'b', 'c'].map(id => host(id)) as [ClusterHost, ClusterHost, ClusterHost]
    expect(votersPlan([a, b, c], [voter('a')])).toEqual({ do: 'add', hostId: 'b' })
    expect(votersPlan([c, a, b], [voter('a')])).toEqual({ do: 'add', hostId: 'c' })
  })

  it('gives another host the vote before one leaves, also for the only voter', () => {
    expect(steps([host('a', { isLeaving: true }), host('b')], [voter('a')]).taken).toEqual([
      'add b',
      'promote b',
      'remove a',
    ])
  })

  it('replaces a lost voter if there is another host, and waits for it otherwise', () => {
    const hosts = [host('a'), host('b'), host('c', { isAlive: false, isLost: true })]
    const voters = ['a', 'b', 'c'].map(voter)
    expect(steps(hosts, voters).taken).toEqual([])
    expect(steps([...hosts, host('d')], voters).taken).toEqual(['remove c', 'add d', 'promote d'])
  })

  it('restarts a voter whose etcd has failed while its host responds, unless another host can vote', () => {
    const voters = ['a', 'b', 'c'].map(voter)
    const silent = host('c', { isSilent: true })
    expect(steps([host('a'), host('b'), silent], voters).taken).toEqual([])
    const failed = { ...silent, isLost: true }
    const without = steps([host('a'), host('b'), failed], voters)
    expect(without.taken).toEqual(['remove c'])
    // The state of the member that it starts next is unknown.
    expect(steps([host('a'), host('b'), host('c')], without.members).taken).toEqual(['add c', 'promote c'])
    expect(steps([host('a'), host('b'), failed, host('d')], voters).taken).toEqual(['remove c', 'add d', 'promote d'])
    // With two of three not responding, there is no majority for that.
    expect(steps([host('a'), { ...failed, hostId: 'b' }, failed], voters).taken).toEqual([])
  })

  it('grows from three voters to five and shrinks again, one at a time', () => {
    const hosts = [...'abcde'].map(id => host(id))
    const grown = steps(hosts, [...'abc'].map(voter))
    expect(grown.taken).toEqual(['add d', 'promote d', 'add e', 'promote e'])
    const fewer = hosts.with(4, host('e', { isLeaving: true }))
    expect(steps(fewer, grown.members).taken).toEqual(['remove e', 'remove a'])
    // The voter that is down goes, not one of those that the quorum of three needs.
    expect(steps(fewer.with(2, host('c', { isAlive: false })), grown.members).taken).toEqual(['remove e', 'remove c'])
  })

  it('gives a witness one of several votes, but not the only one', () => {
    const witness = host('w', { isWitness: true })
    const hosts = [...'abc'].map(id => host(id))
    expect(steps([host('a'), witness], [voter('a')]).taken).toEqual([])
    expect(steps([host('a'), witness], [voter('w')]).taken).toEqual(['add a', 'promote a', 'remove w'])
    expect(steps([host('a'), host('b'), witness], [voter('a')]).members).toEqual([...'abw'].map(voter))
    expect(steps([...hosts, witness], [...'abc'].map(voter)).taken).toEqual(['add w', 'promote w', 'remove a'])
    const leaving = [host('a'), host('b', { isLeaving: true }), witness]
    expect(steps(leaving, [...'abw'].map(voter)).members).toEqual([voter('a')])
  })

  it('passes no vote to a witness while it or a voter is down, and replaces a lost witness', () => {
    const witness = host('w', { isWitness: true })
    const hosts = [...'abc'].map(id => host(id))
    expect(steps([...hosts, { ...witness, isAlive: false }], [...'abc'].map(voter)).taken).toEqual([])
    expect(steps([...hosts.with(2, host('c', { isAlive: false })), witness], [...'abc'].map(voter)).taken).toEqual([])
    const lost = { ...witness, isAlive: false, isLost: true }
    expect(steps([...hosts, lost], [...'abw'].map(voter)).taken).toEqual(['remove w', 'add c', 'promote c'])
  })

  describe('with zones', () => {
    const inZones = (...ids: string[]) => [...ids.map(id => host(id, { zone: id[0] })), host('w', { isWitness: true })]
    const rooms = inZones('a1', 'a2', 'a3', 'b1', 'b2', 'b3')
    const fair = ['a1', 'a2', 'b1', 'b2', 'w'].map(voter)
    const without = (lost: RegExp) =>
      rooms.map(each => (lost.test(each.hostId) ? { ...each, isAlive: false, isLost: true } : each))

    it('passes the third vote of a zone to the other one', () => {
      expect(steps(rooms, ['a1', 'a2', 'a3', 'b1', 'w'].map(voter)).taken).toEqual([
        'add b2',
        'promote b2',
        'remove a1',
      ])
    })

    it('replaces a lost voter within its zone, and keeps the seats of a lost zone or witness', () => {
      expect(steps(without(/b1/), fair).taken).toEqual(['remove b1', 'add b3', 'promote b3'])
      expect(steps(without(/b/), fair).taken).toEqual([])
      expect(steps(without(/w/), fair).taken).toEqual([])
    })

    it('has three votes where five would give a zone the majority', () => {
      const hosts = inZones('a1', 'a2', 'a3', 'b1')
      const all = hosts.map(({ hostId }) => voter(hostId))
      expect(steps(hosts, all).members).toEqual(['a3', 'b1', 'w'].map(voter))
    })
  })

  it('removes a learner that does not respond', () => {
    const hosts = [host('a'), host('b', { isAlive: false }), host('c')]
    expect(steps(hosts, [voter('a'), learner('b')]).taken).toEqual(['remove b', 'add c', 'promote c'])
  })

  it('does nothing without a majority', () => {
    const dead = { isAlive: false, isLeaving: true }
    expect(votersPlan([host('a'), host('b', dead), host('c', dead)], ['a', 'b', 'c'].map(voter))).toBeUndefined()
  })

  it('keeps the majority at each step and reaches its goal, in 20,000 random clusters', () => {
    let seed = Number(process.env.SEED ?? Date.now() % 1e9)
    const first = seed
    const random = (below: number) => {
      seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0
      return Math.floor((seed / 2 ** 32) * below)
    }
    const oneIn = (count: number) => random(count) === 0
    for (let round = 0; round < 20_000; round++) {
      const about = `SEED=${first}, round ${round}`
      const ids = Array.from({ length: 1 + random(8) }, (_, index) => `h${index}`)
      let members = ids.filter(() => oneIn(2)).map(voter)
      let hosts = ids.map(id => {
        const isSilent = members.some(({ hostId }) => hostId === id) && oneIn(8)
        const zone = round % 2 === 0 ? undefined : ['north', 'north', 'south', 'south', 'west'][random(6)]
        return host(id, {
          isAlive: !oneIn(5),
          isSilent,
          isLost: oneIn(8),
          isLeaving: oneIn(6),
          isWitness: oneIn(4),
          zone,
        })
      })
      const spare = ids.find(id => !members.some(({ hostId }) => hostId === id))
      if (spare !== undefined && oneIn(4)) members.push(learner(spare))
      // One whose host was taken out already.
      if (oneIn(10)) members.push(voter('gone'))
      const isAlive = (id: string) =>
        hosts.some(({ hostId, isAlive, isSilent }) => hostId === id && isAlive && !isSilent)
      const hasMajority = () => {
        const voters = members.filter(({ isLearner }) => !isLearner)
        return voters.filter(({ hostId }) => isAlive(hostId)).length * 2 > voters.length
      }
      const had = hasMajority()
      for (let count = 0; ; count++) {
        const step = votersPlan(hosts, members)
        if (step === undefined) break
        expect(had, about).toBe(true)
        members = carryOut(members, step)
        expect(hasMajority(), `${about}: ${step.do} ${step.hostId}`).toBe(true)
        expect(members.filter(({ isLearner }) => isLearner).length, about).toBeLessThan(2)
        expect(count, about).toBeLessThan(40)
      }
      if (!had) continue
      // If all hosts respond, exactly the wanted number of voters is left, and no host that is leaving.
      hosts = hosts.map(({ hostId, isLeaving = false, isWitness = false, zone }) =>
        host(hostId, { isLeaving, isWitness, zone }),
      )
      const end = steps(hosts, members).members
      const staying = hosts.filter(({ isLeaving }) => !isLeaving)
      if (staying.length === 0) continue
      const zones = [...Map.groupBy(staying, each => each.zone ?? each).values()]
      const isLopsided = zones.length === 3 && zones.filter(({ length }) => length === 1).length === 2
      expect(end.length, about).toBe(isLopsided ? 3 : votersWanted(staying.length))
      expect(
        end.every(({ hostId }) => staying.some(each => each.hostId === hostId)),
        about,
      ).toBe(true)
      const preferred = staying.filter(({ isWitness }) => isWitness === end.length > 1)
      const votes = ({ hostId }: ClusterHost) => end.some(each => each.hostId === hostId)
      expect(preferred.length === 0 || preferred.some(votes), about).toBe(true)
      const mostVotes = Math.max(...zones.map(zone => zone.filter(votes).length))
      if (zones.length > 2) expect(2 * mostVotes, about).toBeLessThan(end.length)
    }
  })
})
