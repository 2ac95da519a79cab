import { expect, it } from 'vitest'
import { SUPPORTED_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import { levelOf, PREVIOUS } from '../lib/releases.ts'
import { until } from '../lib/wait.ts'
import { BRAVO } from '../system/three-hosts.ts'
import type { Container } from './lab/container.ts'
import { KILLED_SERVICE } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'
import { Gate, type Moment } from './switchover/gate.ts'
import { installRelease, often, type Pair, run, startPair, updateFirstHost } from './switchover/pair.ts'

const FULL = process.env.FULL === '1'
/** What libvirt reports depends on the moment of the fault. */
const INTERRUPTED = /^libvirtd: .*(migrat|monitor|block job|nbd|no job is active)/is
const tolerated = [KILLED_SERVICE, INTERRUPTED, /^systemd-socket-proxyd: /]

const FAULTS = ['the link is cut', 'the source service is killed', 'the target service is killed'] as const
type Fault = (typeof FAULTS)[number]
const BREAKS = ['it is cancelled', 'one relay is killed', 'all relays are killed', ...FAULTS] as const
/** How often each of them breaks a migration, with a local disk and again with a shared one. */
const ROUNDS = FULL ? 5 : 1
type When = Moment | 'during Perform'

/** `either`: libvirtd may see the end of its client before the call. */
const MOMENTS: readonly [When, 'source' | 'target' | 'either'][] = [
  ['after Finish', 'target'],
  ['after Perform', 'source'],
  ['after Begin', 'source'],
  ['after Prepare', 'source'],
  ['during Perform', 'source'],
  ['before Finish', 'either'],
  ['before Confirm', 'target'],
]
/** The first two look the same to the source host: its guest is paused, and it has no response. */
const CASES = MOMENTS.slice(0, FULL ? undefined : 2).flatMap(([when, ends]) =>
  FAULTS.map(fault => ({ fault, when, ends })),
)

onContainers('a live migration', { name: 'switchover', tolerated }, hosts => {
  const gate = new Gate()
  let pair: Pair

  const isRunning = async (host: Container, pattern: string) => (await host.sh(`pgrep -f '${pattern}'`)).code === 0
  const kill = (host: Container) => run(host, 'systemctl kill --signal=KILL --kill-whom=main limiquantixd')
  const onSource = (command: string) => run(pair.source.host, `virsh -q ${command}`)

  /** The link stays cut until the source host has given up. */
  const cause = async (fault: Fault, release = () => {}) => {
    if (fault !== 'the link is cut') {
      await kill((fault === 'the source service is killed' ? pair.source : pair.target).host)
      return release()
    }
    await hosts.machineOf(BRAVO).setLink(false)
    release()
    await until('virsh ends', async () => !(await isRunning(pair.source.host, '^virsh .* migrate ')), often)
    await hosts.machineOf(BRAVO).setLink(true)
  }

  const migrateSlowly = async () => {
    await onSource('migrate-setspeed mover 1')
    const { taskId } = await pair.migrate()
    // Until it sends, QEMU reports the amount of its previous migration.
    const amounts = new Set<string>()
    const isSending = async () => {
      for (const amount of (await onSource('domjobinfo mover')).match(/Data processed: .* [KM]iB/) ?? [])
        amounts.add(amount)
      return amounts.size > 1
    }
    await until('QEMU sends', isSending, { ...often, everyMs: 250 })
    return taskId
  }

  const loseNoGuest = async () => {
    const { source, target } = pair
    const qemu = () => run(source.host, 'cat /run/libvirt/qemu/mover.pid')
    const before = [await qemu(), target.resumes()]
    for (let round = 0; round < ROUNDS; round++) {
      const { host } = round % 2 === 0 ? source : target
      for (const fault of BREAKS) {
        const taskId = await migrateSlowly()
        if (fault === 'it is cancelled') await hosts.api.post(`/api/v1/tasks/${taskId}/actions/cancel`)
        else if (fault === 'one relay is killed') await run(host, 'kill -KILL $(pgrep --newest ^socat)')
        else if (fault === 'all relays are killed') await run(host, 'kill -KILL $(pgrep ^socat)')
        else await cause(fault)
        expect(await pair.settled(), fault).toBe(source)
        expect([await qemu(), target.resumes()], fault).toEqual(before)
      }
      await pair.expectNoLostWrite()
    }
    await onSource('migrate-setspeed mover 100000')
    await pair.expectToMigrate()
  }

  const migrateUntil = async (when: When) => {
    if (when === 'during Perform') return void (await migrateSlowly())
    const { isReached, release } = gate.holdAt(when)
    await pair.migrate()
    await until(when, isReached, { ...often, everyMs: 50 })
    return release
  }

  it('goes from a host of the previous release to an updated one, and back', async () => {
    await installRelease(hosts, PREVIOUS)
    await hosts.bootAndJoin(BRAVO)
    await hosts.allOnline()
    expect((await hosts.cluster()).level.current).toBe(levelOf(PREVIOUS))
    pair = await startPair(hosts)
    await pair.expectToMigrate()
    await pair.expectToMigrate()
    await updateFirstHost(hosts)
    await until('the update is confirmed', () => hosts.api.post('/api/v1/cluster/actions/confirm-update'), often)
    expect((await hosts.cluster()).level.current).toBe(SUPPORTED_LEVEL)
    await pair.settled()
    for (const host of hosts.all) await gate.install(host)
  })

  it('bypasses the services, and follows a limit that is set meanwhile', async () => {
    const limit = (bandwidthMiBPerSecond: number) =>
      hosts.api.change('PATCH', '/api/v1/cluster/migration', { bandwidthMiBPerSecond })
    const { target } = pair
    await migrateUntil('during Perform')
    await limit(0.25)
    expect(await run(target.host, 'ss -Htp state established sport = :2383')).toContain('socat')
    const isLimited = async () => /"speed":262144\b/.test(await onSource('qemu-monitor-command mover query-block-jobs'))
    await until('QEMU has the limit', isLimited, often)
    await limit(0)
    expect(await pair.settled()).toBe(target)
    for (const host of hosts.all) await expect.poll(() => isRunning(host, '^socat')).toBe(false)
  })

  it('uses the port for members when a firewall blocks its own', async () => {
    const { host } = pair.target
    await run(
      host,
      `nft 'table inet test { chain input { type filter hook input priority 0; tcp dport 2383 drop; }; }'`,
    )
    expect(await pair.expectToMigrate()).toContain('No direct connection')
    await run(host, 'nft delete table inet test')
  })

  // The disk is on local storage, where no lock would stop a second QEMU.
  it.each(CASES)('never runs the guest twice when $fault $when', async ({ fault, when, ends }) => {
    const { source, target } = pair
    const resumes = new Map([source, target].map(side => [side, side.resumes()]))
    await cause(fault, await migrateUntil(when))
    const winner = await pair.settled()
    if (ends !== 'either') expect(winner).toBe({ source, target }[ends])
    expect(pair.target.resumes()).toBe(resumes.get(pair.target))
    if (winner === target) expect(target.resumes()).toBeGreaterThan(resumes.get(target) ?? Infinity)
    if (when === 'during Perform') await onSource('migrate-setspeed mover 100000')
    await pair.expectNoLostWrite()
  })

  const broken = `${ROUNDS * BREAKS.length} migrations that break`
  it(`loses no guest in ${broken} while its local disk is copied`, { timeout: 1_800_000 }, loseNoGuest)

  it('leaves a shared disk to the target when it stops the source copy', async () => {
    await pair.addSharedPool()
    const { target } = pair
    await cause('the target service is killed', await migrateUntil('after Finish'))
    expect(await pair.settled()).toBe(target)
    const file = `$(virsh -q domblklist mover | grep -o '/run/limiquantix-pools/.*')`
    expect(await run(target.host, `stat -c '%U %A' ${file}`)).toMatch(/^libvirt-qemu -rw-....--$/)
  })

  it(`loses no guest in ${broken} while its memory is copied`, { timeout: 1_800_000 }, loseNoGuest)
})
