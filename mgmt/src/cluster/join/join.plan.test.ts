import '../../auth/tokens.ts'
import { describe, expect, test } from 'vitest'
import type { RawRecord } from '../../core/kinds/scope.rules.ts'
import { SMALL_VM } from '../../testing/stored-values.ts'
import { incompatibilities, type JoiningHost, recordPlan } from './join.plan.ts'
import type { JoinInventory } from './join.schema.ts'

const HOST = '0192d4f0-0000-7000-8000-0000000000aa'
const EMPTY: JoinInventory = { hostIds: [], names: [], macs: {}, bridged: [] }
const idOf = (number: number) => `0192d4f0-0000-7000-8000-${number.toString(16).padStart(12, '0')}`
const macOf = (number: number) => `52:54:00:00:00:${number.toString(16).padStart(2, '0')}`

const record = (kind: string, id: string, name: string, config: object = {}): RawRecord => ({
  kind,
  id,
  isUnique: kind !== 'snapshots',
  value: { name, hostId: HOST, config },
})
const vm = (id: string, name: string, macs: string[] = [], networkId = idOf(0)) =>
  record('vms', id, name, {
    ...SMALL_VM,
    nics: macs.map((mac, at) => ({ id: idOf(100 + at), mac, networkId, model: 'virtio' })),
  })
const network = (id: string, name: string, vlan: number | null) =>
  record('networks', id, name, { network: { type: 'bridged', description: '', vlan }, builtIn: false })
const host = (records: RawRecord[], isOff = true): JoiningHost => ({
  id: HOST,
  name: 'bravo',
  records,
  isOff: () => isOff,
})

describe('a host that joins', () => {
  test('renames resources whose names the cluster uses', () => {
    const records = [vm(idOf(1), 'Web'), vm(idOf(2), 'web-bravo'), record('pools', idOf(3), 'local')]
    const plan = recordPlan({ ...EMPTY, names: ['vms/web', 'pools/local', 'images/web-bravo'] }, host(records))
    expect(plan.records.map(({ value }) => value)).toMatchObject([
      { name: 'Web-bravo-2' },
      { name: 'web-bravo' },
      { name: 'local-bravo' },
    ])
    expect(plan.changes[0]).toBe('The VM "Web" is renamed to "Web-bravo-2", because its name is in use.')
  })

  test('is told that it loses its routers', () => {
    const plan = recordPlan(EMPTY, host([record('routers', idOf(1), 'edge')]))
    expect(plan).toMatchObject({ records: [], changes: [expect.stringContaining('"edge" is deleted')] })
  })

  test('gets another name when its own is in use', () => {
    const records = [record('hosts', HOST, 'bravo', { hostName: 'bravo' })]
    const plan = recordPlan({ ...EMPTY, names: ['hosts/bravo'] }, host(records))
    expect(plan.hostName).toMatch(/^bravo-[0-9a-f]{6}$/)
    expect(plan.records[0]?.value).toMatchObject({ name: plan.hostName, config: { hostName: plan.hostName } })
  })

  test('uses the bridged networks of the cluster, also in snapshots', () => {
    const [own, theirs] = [idOf(10), idOf(20)]
    const snapshot = record('snapshots', idOf(5), 'before', { vm: { nics: [{ networkId: own }] } })
    const records = [network(own, 'lan', 7), vm(idOf(1), 'web', [macOf(1)], own), snapshot]
    const plan = recordPlan({ ...EMPTY, bridged: [{ id: theirs, name: 'office', vlan: 7 }] }, host(records))
    expect(plan.records.map(({ kind }) => kind)).toEqual(['vms', 'snapshots'])
    expect(JSON.stringify(plan.records)).not.toContain(own)
    expect(plan.changes).toEqual([
      'The network "lan" is merged into the cluster network "office", which is also in VLAN 7.',
    ])
  })

  test('does not take a trunk for the untagged network', () => {
    const trunk = record('networks', idOf(10), 'firewall', { network: { type: 'bridged', vlan: null, trunk: '10,20' } })
    const inventory = { ...EMPTY, bridged: [{ id: idOf(20), name: 'uplink', vlan: null }] }
    expect(recordPlan(inventory, host([trunk])).records.map(({ id }) => id)).toEqual([idOf(10)])
    const trunks = { ...EMPTY, bridged: [{ id: idOf(20), name: 'all', vlan: null, trunk: 'all' }] }
    expect(recordPlan(trunks, host([network(idOf(11), 'uplink', null)])).records).toHaveLength(1)
  })

  test('changes a duplicate MAC address while the VM is off, and is refused while it runs', () => {
    const inventory = { ...EMPTY, macs: { [macOf(1)]: 'db', [macOf(2)]: 'db' } }
    const records = [vm(idOf(1), 'web', [macOf(1)]), vm(idOf(2), 'mail', [macOf(3)])]
    const plan = recordPlan(inventory, host(records))
    expect(plan.records[0]?.value).toMatchObject({ config: { nics: [{ mac: macOf(4) }] } })
    expect(plan.obstacles).toEqual([])
    expect(recordPlan(inventory, host(records, false)).obstacles).toEqual([
      `The VM "web" is running with the same MAC address as "db", ${macOf(1)}. Shut it down.`,
    ])
  })

  test('does not bring its accounts and tokens', () => {
    const account = { ...record('settings', 'administrator', ''), isUnique: false }
    const plan = recordPlan(EMPTY, host([account, record('tokens', idOf(1), 'ci')]))
    expect(plan.records).toEqual([])
    expect(plan.changes).toHaveLength(1)
  })
})

/** Reproducible numbers (mulberry32). */
function random(seed: number): (below: number) => number {
  let state = seed
  return below => {
    state = (state + 0x6d2b79f5) | 0
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state)
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed
    return ((mixed ^ (mixed >>> 14)) >>> 0) % below
  }
}

test('in 5,000 random clusters, no name occurs twice afterwards, and nothing is lost', () => {
  for (let seed = 0; seed < 5_000; seed++) {
    const below = random(seed)
    const names = ['a', 'a-bravo', 'A-bravo-2', 'b', 'x'.repeat(63), 'bravo']
    const some = <T>(count: number, make: (index: number) => T) =>
      Array.from({ length: below(count) }, (_, i) => make(i))
    const kinds = ['vms', 'volumes', 'images']
    const taken = new Set(some(8, () => `${kinds[below(3)]}/${names[below(6)]?.toLowerCase()}`))
    const macs = Object.fromEntries(some(6, () => [macOf(below(8)), 'db']))
    const inventory = { ...EMPTY, names: [...taken], macs, bridged: [{ id: idOf(99), name: 'lan', vlan: below(3) }] }
    const own = new Map<string, RawRecord>()
    const networks = some(3, index => network(idOf(200 + index), `net${index}`, index))
    for (const [index] of some(9, index => [index])) {
      const name = names[below(6)] ?? ''
      const kind = kinds[below(3)] ?? ''
      const at = idOf(200 + below(Math.max(1, networks.length)))
      const made =
        kind === 'vms' ? vm(idOf(index ?? 0), name, [macOf(100 + below(3))], at) : record(kind, idOf(index ?? 0), name)
      if (kind === 'vms' && below(2) === 0) made.value = vm(made.id, name, [macOf(below(8))], at).value
      own.set(`${kind}/${name.toLowerCase()}`, made)
    }
    const records = [...networks, ...own.values()]
    const plan = recordPlan(inventory, host(records))

    const after = plan.records.map(({ kind, value }) => `${kind}/${(value as { name: string }).name.toLowerCase()}`)
    const context = `seed ${seed}`
    expect(new Set([...after, ...taken]).size, context).toBe(after.length + taken.size)
    expect(
      plan.records.filter(({ kind }) => kind !== 'networks'),
      context,
    ).toHaveLength(own.size)
    expect(
      after.every(name => (name.split('/')[1] ?? '').length <= 63),
      context,
    ).toBe(true)
    const text = JSON.stringify(plan.records.filter(({ kind }) => kind === 'vms'))
    for (const mac of Object.keys(macs)) expect(text.includes(mac), context).toBe(false)
    const merged = networks.filter(({ id }) => !plan.records.some(each => each.id === id))
    expect(merged.length, context).toBeLessThanOrEqual(1)
    for (const { id } of merged) expect(text.includes(id), context).toBe(false)
    expect(plan.obstacles, context).toEqual([])
  }
})

test('a copied host, old versions and wrong clocks are refused', () => {
  const cluster = { name: 'alpha', version: '2.0', level: 3, timeMs: 0 }
  const bravo = { id: HOST, name: 'bravo', version: '2.0', level: 3, timeMs: 60_000 }
  expect(incompatibilities(cluster, bravo, [idOf(1)])).toEqual([])
  expect(incompatibilities(cluster, { ...bravo, level: 2, version: '1.0' }, [])).toEqual([])
  const all = incompatibilities(cluster, { ...bravo, level: 1, version: '1.0', timeMs: 3 * 3_600_000 }, [HOST])
  expect(all).toEqual([
    "The cluster has a host with the same id as bravo: one was cloned from the other's disk. Reinstall the cloned host.",
    'Update bravo first: its version 1.0 is too old for 2.0.',
    'The clocks of alpha and bravo are 3 hours apart. Set the correct time on both hosts.',
  ])
})
