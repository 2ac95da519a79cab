import { expect, it } from 'vitest'
import { spareMonitor, toleranceOf, wantedMonitors } from './monitors.rules.ts'

/** Two disks in each host. `a1` is in the zone `a`. */
const disksOf = (hosts: string, down = '') =>
  hosts.split(' ').flatMap(host => {
    const disk = { host, zone: host.length > 1 ? host[0] : undefined, isIn: true, isUp: host !== down }
    return [disk, disk]
  })

it.each([
  ['a b', 'b', undefined, 'b'],
  ['a b', 'b', 'w', 'a b w'],
  ['a', 'a w', 'w', 'a'],
  ['a b c', 'a b w', 'w', 'a b c'],
  ['a b c d', 'b d', undefined, 'a b d'],
  ['a1 a2 a3 b1 b2 b3', 'a1 a2 a3', 'w', 'a1 a2 b1 b2 w'],
  ['a1 a2 b1', 'a2', 'w', 'a2 b1 w'],
  ['a1 a2 b1 c1', 'a1 a2 b1', 'w', 'a1 b1 c1'],
])('the hosts %s with the monitors %s and the witness %s get %s', (hosts, current, witness, wanted) => {
  expect(wantedMonitors(disksOf(hosts), current.split(' '), witness).sort().join(' ')).toBe(wanted)
})

it('a host that is down keeps its monitor, but gets none', () => {
  expect(wantedMonitors(disksOf('a b c d', 'c'), ['a', 'b', 'c'], undefined)).toEqual(['a', 'b', 'c'])
  expect(wantedMonitors(disksOf('a b c d', 'c'), ['a', 'b'], undefined)).toEqual(['a', 'b', 'd'])
})

it('a monitor goes only when the others have quorum without it', () => {
  const monitors = ['a', 'b', 'w']
  expect(spareMonitor(['a'], { monitors, quorum: monitors })).toBe('b')
  expect(spareMonitor(['a'], { monitors, quorum: ['a', 'b'] })).toBeUndefined()
  expect(spareMonitor(['a', 'b', 'c'], { monitors, quorum: monitors })).toBeUndefined()
})

it.each([
  ['a b', 'w', 'none host disk host'],
  ['a b', undefined, 'none disk disk disk'],
  ['a b c', undefined, 'none host host host'],
  ['a1 a2 b1 b2', 'w', 'none zone host zone'],
  ['a1 a2 b1 b2', undefined, 'none host host host'],
  ['a1 a2 b1', 'w', 'none zone disk zone'],
])('one to four copies on %s with the witness %s tolerate: %s', (hosts, witness, tolerated) => {
  const disks = disksOf(hosts)
  const monitors = wantedMonitors(disks, [], witness)
  expect([1, 2, 3, 4].map(copies => toleranceOf(copies, disks, monitors)).join(' ')).toBe(tolerated)
})
