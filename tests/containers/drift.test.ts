import { expect, it } from 'vitest'
import type { StageContext } from '../system/context.ts'
import { onContainer } from './lab/suite.ts'

const CHECK_SECONDS = 30
const RULES = 'nft --stateless list table inet limiquantix; nft --stateless list table inet limiquantix_guard'
const HANDLES = 'nft --handle list ruleset | grep ^table'
const FLOWS = 'ovs-ofctl --no-stats dump-flows br-uplink | sort'

export function driftStage(context: StageContext): void {
  const read = () => context.run(`${RULES}; ${FLOWS}`).catch(String)
  const monitor = () => context.run("pgrep -fx 'nft monitor'").catch(() => '')
  const ageOfFlows = async () =>
    Number(/duration=(\d+)/.exec(await context.run('ovs-ofctl dump-flows br-uplink dl_vlan=0'))?.[1])

  it('does not rewrite rules and flows that are intact', async () => {
    const handles = await context.run(HANDLES)
    const age = await ageOfFlows()
    await expect.poll(ageOfFlows, { interval: 5_000 }).toBeGreaterThan(age + CHECK_SECONDS)
    expect(await context.run(HANDLES)).toBe(handles)
  })

  it('restores a flushed chain, a deleted table and a deleted flow', async () => {
    const intact = await read()
    await context.run('nft flush chain inet limiquantix_guard input; nft delete table inet limiquantix')
    await context.run('ovs-ofctl del-flows br-uplink dl_vlan=0')
    await expect.poll(read, { interval: 2_000, timeout: 3 * CHECK_SECONDS * 1000 }).toBe(intact)
  })

  it('notices a change while the monitor of the packet filter is down, and starts it again', async () => {
    const intact = await read()
    const before = await monitor()
    await context.run(`kill ${before}; nft flush table inet limiquantix_guard`)
    await expect.poll(read, { interval: 2_000, timeout: 3 * CHECK_SECONDS * 1000 }).toBe(intact)
    await expect.poll(monitor).toMatch(/^\d+$/)
    expect(await monitor()).not.toBe(before)
  })
}

onContainer({ title: 'a host whose network rules are changed', name: 'drift', stages: [driftStage] })
