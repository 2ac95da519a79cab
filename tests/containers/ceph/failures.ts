import { expect } from 'vitest'
import { until } from '../../lib/wait.ts'
import type { Container } from '../lab/container.ts'
import { type CephSite, SLOWLY } from './site.ts'

/** The failures that a pool with a witness survives. Each begins with a whole pool, and resolves with seconds. */

export type Side = readonly [Container, ...Container[]]

/** The longest stall on the survivor. The lost hosts stay off. */
export async function losePower(site: CephSite, lost: Side, survivor: Container): Promise<number> {
  const isWitness = (await site.memberOf(lost[0], survivor)).role === 'witness'
  const [writer] = await Promise.all([site.write(survivor), isWitness || site.write(lost[0])])
  await site.cutPower(...lost)
  const isNoticed = async () => {
    const { total, responding } = (await site.state(survivor)).monitors
    return responding === total - lost.length
  }
  await until('the other monitors form a quorum', isNoticed, SLOWLY)
  await writer.flows()
  await site.untilStatus(survivor, 'online')
  await site.expectNothingLost(survivor)
  console.log(`without ${lost.map(({ name }) => name).join(', ')}, writes stalled for ${writer.longestStall()} s`)
  return writer.longestStall()
}

/** The longest stall on the side that continues. */
export async function loseEachOther(site: CephSite, one: Side, other: Side): Promise<number> {
  const writers = await Promise.all([site.write(one[0]), site.write(other[0])])
  using _ = site.split(one, other)
  const since = Date.now()
  const flowing = () => writers.find(writer => writer.writesSince(since))
  const winner = await until('one side writes', flowing, { ...SLOWLY, everyMs: 500 })
  const [loser = expect.fail('there are two')] = writers.filter(writer => writer !== winner)
  await site.untilStatus(loser.host, 'offline')
  await site.untilStatus(winner.host, 'online')
  const knownSeconds = Math.round((Date.now() - since) / 1000)

  // OSDs that start again would rejoin through the witness, and block the winner.
  await loser.host.sh("systemctl restart --no-block 'limiquantix-ceph@osd.*'")
  const areHeld = async () => {
    const { osds } = await site.ceph<{ osds: { up: number; state: string[] }[] }>(winner.host, 'osd dump')
    return osds.filter(({ up, state }) => up === 0 && state.includes('noup')).length === osds.length / 2
  }
  await until('the disks of the other side are held down', areHeld, SLOWLY)
  await winner.flows()
  expect(loser.writesSince(since)).toBe(false)
  await site.expectNothingLost(winner.host)
  console.log(`${winner.host.name} stalled for ${winner.longestStall()} s; both sides knew within ${knownSeconds} s`)
  return winner.longestStall()
}
