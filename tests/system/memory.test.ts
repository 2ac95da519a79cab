import { expect, it } from 'vitest'
import { GUEST_MS, type StageContext } from './context.ts'
import { guestConsole } from './guest-console.ts'
import { balloonStage, CACHING, hostState, mergeableMappings, procOf, SLOW, setMemory } from './stages/memory.ts'
import { onSavedHost } from './suite.ts'

const BALLAST = '/run/ballast'

const meminfoMiB = async (context: StageContext, name: string) =>
  Math.floor(Number(await context.run(`awk '/^${name}:/ { print $2 }' /proc/meminfo`)) / 1024)

/** Fills a file system in memory until the host uses this share, or empties it for 0. */
async function setUsed(context: StageContext, percent: number): Promise<void> {
  await context.run(`mountpoint -q ${BALLAST} || mount --mkdir -t tmpfs -o size=100% tmpfs ${BALLAST}`)
  await context.run(`rm -f ${BALLAST}/file`)
  if (percent === 0) return
  const leftMiB = Math.round((await meminfoMiB(context, 'MemTotal')) * (1 - percent / 100))
  await context.run(`fallocate -l ${(await meminfoMiB(context, 'MemAvailable')) - leftMiB}M ${BALLAST}/file`, GUEST_MS)
}

/** Not with zeros: the kernel frees those when it splits a huge page, and KSM does not count them. */
async function fillWithEqualPages(context: StageContext): Promise<void> {
  using serial = await guestConsole(context, await context.vm(CACHING))
  const fill = 'yes | head -c 1048576 >/tmp/one; for n in $(seq 160); do cat /tmp/one; done >/tmp/equal'
  await serial.command(`sh ${fill}; echo filled=$?`, /filled=0/, 2 * GUEST_MS)
}

/** Containers share their kernel, and must not enable KSM. */
function ksmStage(context: StageContext): void {
  const ksm = async (name: string) => Number(await context.run(`cat /sys/kernel/mm/ksm/${name}`))
  const mergedMiB = async (name: string) => Number(await context.run(`cat ${procOf(name)}/ksm_merging_pages`)) / 256
  let projectId: string

  it("merges pages while memory is short, but none of a customer's VM", { timeout: 6 * GUEST_MS }, async () => {
    projectId = (await context.api.post<{ id: string }>('/api/v1/projects', { name: 'customer' })).id
    await context.createVm({ name: 'theirs', projectId, memoryMiB: 32, start: true })
    await context.act('theirs', 'pause')
    await fillWithEqualPages(context)
    await setMemory(context, { ksm: true })
    expect(await ksm('run')).toBe(0)

    await setUsed(context, 88)
    const before = await meminfoMiB(context, 'MemAvailable')
    await expect.poll(() => mergedMiB(CACHING), SLOW).toBeGreaterThan(128)
    await expect.poll(async () => (await hostState(context)).usage.memoryReclaimed?.ksmMiB, SLOW).toBeGreaterThan(128)
    await expect.poll(() => meminfoMiB(context, 'MemAvailable'), SLOW).toBeGreaterThan(before + 64)
    console.info(
      `KSM has raised the available memory from ${before} to ${await meminfoMiB(context, 'MemAvailable')} MiB`,
    )
    expect([await mergeableMappings(context, 'theirs'), await mergedMiB('theirs')]).toEqual([0, 0])
  })

  it('separates the pages of a VM that is transferred to a customer', { timeout: 4 * GUEST_MS }, async () => {
    await context.api.post(`/api/v1/vms/${CACHING}/actions/transfer`, { projectId })
    await expect.poll(() => mergeableMappings(context, CACHING), SLOW).toBe(0)
    await expect.poll(() => ksm('pages_sharing'), SLOW).toBe(0)
    await setUsed(context, 0)
    await expect.poll(() => ksm('run'), SLOW).toBe(0)
  })
}

onSavedHost({
  title: 'a host that is short of memory',
  name: 'memory',
  stages: [context => balloonStage(context, percent => setUsed(context, percent)), ksmStage],
})
