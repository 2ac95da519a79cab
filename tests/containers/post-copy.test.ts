import { afterAll, expect, it } from 'vitest'
import { taskDone, taskEnd } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { type BusyGuest, busyGuest, type Side, SLOW_MIB } from '../system/busy-guest.ts'
import { BRAVO, BUSY_MS, type NfsExport, soon } from '../system/three-hosts.ts'
import { KILLED_SERVICE, killed, tolerate } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

const FULL = process.env.FULL === '1'
/** What libvirt reports depends on the moment of the fault. */
const INTERRUPTED = /^libvirtd: .*(migrat|monitor|no job is active)/is

onContainers('post-copy', { name: 'post-copy', tolerated: [KILLED_SERVICE, INTERRUPTED] }, hosts => {
  let guest: BusyGuest
  let nfs: NfsExport | undefined
  afterAll(() => nfs?.stop())

  const kill = (side: Side, unit = 'limiquantixd') =>
    guest.on(side, `systemctl kill --signal=KILL --kill-whom=main ${unit}`)
  const remainingBytes = async () => {
    const reply = await guest.on(guest.source, 'virsh -q qemu-monitor-command busy query-migrate')
    return Number(JSON.parse(reply).return.ram?.remaining)
  }
  const untilMemoryFlows = async () => {
    const before = await remainingBytes()
    await until('more memory is sent', async () => (await remainingBytes()) < before - 768 * 1024, soon)
  }
  const logOf = async (accepted: { taskId: string }) =>
    (await taskDone(hosts.api, accepted, BUSY_MS)).log.map(({ message }) => message).join('\n')

  it('is not used for a guest whose migration converges', async () => {
    await hosts.bootAndJoin(BRAVO)
    nfs = await hosts.startNfs()
    guest = await busyGuest(hosts, nfs)
    const { target } = guest
    expect(await logOf(await guest.migrate())).not.toMatch(/post-copy|No direct connection/)
    expect(await guest.settled()).toBe(target)
  })

  it('moves a busy guest over the direct connection', async () => {
    const { source, target } = guest
    await guest.work()
    await guest.on(source, `virsh migrate-setspeed busy ${SLOW_MIB}`)
    const log = await logOf(await guest.migrate())
    expect([log.includes('Switching to post-copy'), log.includes('No direct connection')]).toEqual([true, false])
    expect(await guest.settled()).toBe(target)
    await guest.expectSameMemory()
  })

  it('keeps the memory through a cancellation, a cut link, and the death of either service', async () => {
    const { source, target } = guest
    const { taskId } = await guest.migrateUntilPostCopy()
    expect(await guest.on(target, 'stat -c %U /proc/$(cat /run/libvirt/qemu/busy.pid)')).toBe('libvirt-qemu')
    await hosts.api.post(`/api/v1/tasks/${taskId}/actions/cancel`)
    await hosts.machineOf(BRAVO).setLink(false)
    await guest.untilLogged(/lost their connection/)
    await hosts.machineOf(BRAVO).setLink(true)
    await untilMemoryFlows()
    for (const side of [target, source]) {
      await kill(side)
      await untilMemoryFlows()
    }
    expect(await guest.stateOn(target)).toBe('running (post-copy)')
    await until('the limit is lifted', () => guest.limit(0), soon)
    expect(await guest.settled()).toBe(target)
    await guest.expectSameMemory()
  })

  if (!FULL) return

  it.each(['cancelled', 'source', 'target'] as const)(
    'leaves the guest where it is before the switch: %s',
    async fault => {
      const { source } = guest
      await guest.work()
      await guest.limit(1)
      const { taskId } = await guest.migrate()
      await until('QEMU sends', async () => (await remainingBytes()) > 0, soon)
      await (fault === 'cancelled' ? hosts.api.post(`/api/v1/tasks/${taskId}/actions/cancel`) : kill(guest[fault]))
      expect(await guest.settled()).toBe(source)
      await guest.expectSameMemory()
    },
  )

  it('gives way to a growing pause unless it is allowed', async () => {
    const { target } = guest
    await guest.work()
    await guest.limit(SLOW_MIB)
    const accepted = await guest.migrate(false)
    await guest.untilLogged(/may now be paused for up to 600 ms/)
    await guest.limit(0)
    expect(await logOf(accepted)).not.toContain('post-copy')
    expect(await guest.settled()).toBe(target)
    await guest.expectSameMemory()
  })

  it('is awaited by maintenance mode on its target, which then sends the guest back', async () => {
    const { source, target } = guest
    await guest.migrateUntilPostCopy()
    const entering = await hosts.api.post<{ taskId: string }>(
      `/api/v1/hosts/${target.id}/actions/enter-maintenance?moveVms=true`,
    )
    await guest.untilLogged(/Waiting for a post-copy migration/)
    await guest.limit(0)
    await taskDone(hosts.api, entering, BUSY_MS)
    await taskDone(
      hosts.api,
      await hosts.api.post(`/api/v1/hosts/${target.id}/actions/exit-maintenance?returnVms=false`),
      BUSY_MS,
    )
    expect(await guest.settled()).toBe(source)
    await guest.expectSameMemory()
  })

  it.each(['source', 'target'] as const)('restarts the VM on the target when the tunnel of the %s dies', async side => {
    const { target } = guest
    const unit = `limiquantix-tunnel-${guest.id}`
    tolerate(killed(unit))
    const { taskId } = await guest.migrateUntilPostCopy()
    await kill(guest[side], unit)
    expect((await taskEnd(hosts.api, taskId, BUSY_MS)).error?.message).toContain('The VM is restarted')
    expect(await guest.settled()).toBe(target)
    expect(await guest.stateOn(target)).toBe('running (booted)')
    await guest.fill()
  })

  it.each(['target', 'source'] as const)('restarts the VM when the %s host is reset', async side => {
    const { target } = guest
    const host = hosts.machineOf(BRAVO)
    expect(guest[side].machine).toBe(host)
    await guest.migrateUntilPostCopy()
    await host.off()
    await host.boot()
    expect(await guest.settled()).toBe(target)
    expect(await guest.stateOn(target)).toBe('running (booted)')
    await guest.fill()
  })
})
