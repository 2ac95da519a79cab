import { expect, vi } from 'vitest'
import type { RecoveryPlan } from '../../disaster-recovery/recovery-plans/plan.schema.ts'
import { done, post, SOON } from '../recovery.ts'
import { randomFrom } from '../simulation/random.ts'
import { pairSites, type TestSite, testSite } from '../sites.ts'
import { actionsAt, attempt, isLive, linkOf, vmAt } from './actions.ts'

/**
 * A sequence is the random life of one VM. The sequences of a batch share two sites and what happens to their link,
 * because that costs most. Both follow from the seed, so a sequence can be repeated alone.
 */
export const BATCH = 20
const ROUNDS = 7

export const batchOf = (seed: number) => Math.floor(seed / BATCH)

/** With the result of its dry run. */
async function planAt({ api }: TestSite, name: string): Promise<RecoveryPlan | undefined> {
  const read = async () => (await api.send('GET', `/recovery-plans/${name}`)).json()
  const plan = await vi.waitUntil(() => read().then(each => each.state?.isReady !== null && each), SOON)
  return plan.state && plan
}

/** Returns how often each action has succeeded. */
export async function runSequences(seeds: readonly number[]): Promise<Map<string, number>> {
  const fate = randomFrom(1_000_003 + 7919 * batchOf(seeds[0] ?? 0))
  const options = { validateResponses: false }
  const sites = { hq: await testSite('hq', options), dr: await testSite('dr', options) }
  const { hq, dr } = sites
  const both = [hq, dr]
  const sequences = seeds.map(seed => ({ name: `seed-${seed}`, random: randomFrom(seed), trace: [] as string[] }))
  const counts = new Map<string, number>()
  const count = (action: string) => counts.set(action, (counts.get(action) ?? 0) + 1)
  const told = ({ name, trace }: (typeof sequences)[number]) => `${name}:\n  ${trace.join('\n  ')}\n`
  const note = (event: string) => {
    count(event)
    for (const { trace } of sequences) trace.push(`--- ${event}`)
  }
  const doubles = () => sequences.filter(({ name }) => both.every(site => isLive(site, name))).map(told)
  let isConnected = true

  /** One that grants no role may refuse to give a VM up, which is another path. */
  const pair = async () => {
    const grantOf = async ({ api }: TestSite) => ({
      role: fate.oneIn(2) ? ('administrator' as const) : null,
      replicas: { poolIds: (await api.get('/pools')).items.map(({ id }: { id: string }) => id), maxBytes: null },
    })
    await pairSites(hq, dr, { hubAccepts: await grantOf(hq), edgeAccepts: await grantOf(dr) })
  }
  const cut = (event = 'cut the link') => {
    note(event)
    hq.cut()
    isConnected = false
  }
  /** The sites get the time to tell each other what they have done meanwhile. */
  const connect = async () => {
    hq.restore()
    for (const site of both)
      await vi.waitFor(() => site.api.get(`/replication-targets?siteId=${linkOf(site)?.id}`), SOON)
    await vi.waitFor(() => expect(doubles().join('\n'), 'two live copies').toBe(''), SOON)
    isConnected = true
  }
  const pairAgain = async () => {
    const formerIds = both.map(site => linkOf(site)?.id)
    for (const [at, site] of both.entries())
      expect(await attempt(site, 'DELETE', `/sites/${formerIds[at]}`)).toBeUndefined()
    await pair()
    const continues = fate.pick([both, both, [], [], [hq], [dr]]) ?? []
    note(`pair again, continued at ${continues.length} of the sites`)
    for (const site of continues)
      await attempt(site, 'POST', `/sites/${linkOf(site)?.id}/actions/continue`, {
        formerSite: formerIds[both.indexOf(site)],
      })
    await connect()
  }
  const changeLink = async () => {
    const event = fate.pick(['none', 'none', 'none', 'none', 'toggle', 'toggle', 'toggle', 'restart', 'pair'])
    if (event === 'pair') return await pairAgain()
    if (event === 'restart') {
      const name = fate.pick(['hq', 'dr'] as const) ?? 'hq'
      note(`restart ${name}`)
      await sites[name].restart()
    }
    // After a restart, starts would wait two minutes for the other site.
    if (event === 'toggle' && isConnected) return cut()
    if (event === 'none') return
    if (!isConnected) note('restore the link')
    await connect()
  }

  const takeTurn = async (sequence: (typeof sequences)[number], isStrict: boolean) => {
    const { name, random, trace } = sequence
    const choices = []
    for (const [at, site] of Object.entries(sites))
      choices.push(...(await actionsAt(site, name)).map(choice => ({ ...choice, at, site })))
    const choice = random.pick(choices)
    if (choice === undefined) return
    const { action, run, at, site } = choice
    const mustSucceed = isStrict && action === 'unplanned failover' && (await planAt(site, name))?.state.isReady
    const failure = await run({ site, name, random })
    trace.push(`${at}: ${action}: ${failure ?? 'done'}`)
    if (failure === undefined) count(action)
    if (mustSucceed) {
      expect(failure, `a ready plan, ${told(sequence)}`).toBeUndefined()
      count('fail a ready plan over')
    }
    if (isStrict) expect(both.every(each => isLive(each, name)) && told(sequence), 'two live copies').toBe(false)
  }

  const failOverIfReady = async (sequence: (typeof sequences)[number], site: TestSite, plan: RecoveryPlan) => {
    const { name, random, trace } = sequence
    if (plan.state.vms.some(vm => vm.status !== 'ready' || vm.problem !== undefined)) return
    // Only a planned failover needs a source that still replicates, and not to a site that it has removed.
    const other = site === hq ? dr : hq
    const source = await other.api.send('GET', `/replications/${plan.state.vms[0]?.id}`)
    const replicates = source.statusCode === 200 && source.json().config.siteId === linkOf(other)?.id
    const type = replicates && random.oneIn(2) ? 'planned' : 'unplanned'
    trace.push(`the plan at ${site === hq ? 'hq' : 'dr'} is ready; ${type} failover`)
    const failure = await attempt(site, 'POST', `/recovery-plans/${plan.id}/actions/fail-over`, { type })
    expect(failure, told(sequence)).toBeUndefined()
    expect(vmAt(site, name)?.state.power, told(sequence)).toBe('running')
    count('fail a ready plan over')
  }

  try {
    await pair()
    for (const site of both) await post(site, '/networks', { name: 'lan', config: { type: 'bridged', vlan: 10 } })
    const networkMappings = [{ from: 'lan', networkId: 'lan' }]
    const protect = async ({ name }: { name: string }) => {
      await done(hq, '/vms', {
        name,
        memoryMiB: 256,
        disks: [{ sizeGiB: 1 }],
        nics: [{ networkId: 'lan' }],
        start: true,
      })
      await post(hq, '/replications', { name, vmId: name, siteId: linkOf(hq)?.id, intervalSeconds: 3600 })
      await done(hq, `/replications/${name}/actions/run`)
      expect(await attempt(dr, 'PATCH', `/standby-vms/${name}`, { networkMappings })).toBeUndefined()
      await post(dr, '/recovery-plans', { name, groups: [{ standbyVmIds: [name] }], networkMappings })
    }
    await Promise.all(sequences.map(protect))

    for (let round = 0; round < ROUNDS; round++) {
      await changeLink()
      const isCutMeanwhile = fate.oneIn(6) && isConnected
      const turns = sequences.map(sequence => takeTurn(sequence, isConnected && !isCutMeanwhile))
      if (isCutMeanwhile) {
        // The other actions are at any of their steps when half of them have ended.
        let open = Math.ceil(turns.length / 2)
        for (const turn of turns)
          turn.then(
            () => --open === 0 && cut('cut the link during the actions'),
            () => {},
          )
      }
      await Promise.all(turns)
    }

    await connect()
    for (const site of both) {
      const ofSequence = async (sequence: (typeof sequences)[number]) => {
        const plan = await planAt(site, sequence.name)
        return plan ? () => failOverIfReady(sequence, site, plan) : () => undefined
      }
      await Promise.all((await Promise.all(sequences.map(ofSequence))).map(failOver => failOver()))
      expect(doubles()).toEqual([])
    }
    return counts
  } finally {
    await Promise.all(both.map(site => site.close()))
  }
}
