import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { TIMES } from '../../../mgmt/src/cluster/failover/failover.rules.ts'
import type { ClusterMap, FailurePreview } from '../../../mgmt/src/cluster/map/map.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME } from '../context.ts'
import { GUARD, guardStateOf, HANG_GUARD, ISOLATE, leaseAgeOf, mainPidOf, RECONNECT } from '../guard.ts'
import type { Machine } from '../machine.ts'
import { ProtectedVms, processOf } from '../protected-vms.ts'
import { BRAVO, BUSY_MS, type Other, soon, type ThreeHosts } from '../three-hosts.ts'

const SERVICE = 'limiquantixd.service'
/** Other hosts would have taken over by then. */
const LONG_MS = 42_000
const TEST_MS = 3_600_000

const GUARD_FILES = '/run/limiquantix/guard'
/** After an outage, the member of etcd on a host may need half a minute to catch up, and its copy of the store with it. */
export const HAS_CAUGHT_UP = `! systemctl is-active --quiet limiquantix-etcd || printf 'GET /health HTTP/1.0\\r\\n\\r\\n' | timeout 20 openssl s_client -quiet -connect 127.0.0.1:2379 -cert ${GUARD_FILES}/cert.pem -key ${GUARD_FILES}/key.pem 2>/dev/null | grep '"health":"true"'`

const bootOf = async (machine: Machine) => (await machine.sh('cat /proc/sys/kernel/random/boot_id', 20_000)).output
const untilLeaseAge = (machine: Machine, ms: number) =>
  until(`the lease is ${ms / 1000} s old`, async () => (await leaseAgeOf(machine)) >= ms, soon)

/** What can go wrong on a host that runs a protected and a local VM. Each leaves the protected one running there. */
function faults(hosts: ThreeHosts, vms: ProtectedVms, host: Other, all: readonly Other[]) {
  const machine = () => hosts.machineOf(host)
  const others = [HOST_NAME, ...all.map(({ name }) => name)].filter(name => name !== host.name)
  let vm: Vm
  let local: Vm

  const runsElsewhere = async () => {
    const found = await Promise.all(others.map(name => processOf(vms.machineOf(name), vm).catch(() => '')))
    return others.filter((_, index) => found[index] !== '')
  }
  const run = async (command: string) => {
    const { code, output } = await machine().sh(command, BUSY_MS)
    expect(code, output).toBe(0)
    return output.trim()
  }
  const isPaused = async () => (await run(`ps -o stat= -p ${await processOf(machine(), vm)}`)).startsWith('T')
  const guardLog = () => run(`journalctl --sync; journalctl --boot --output=cat --unit=${GUARD}`)
  /** In containers, storage keeps working without the link. */
  const setIsolated = async (isIsolated: boolean) => {
    if (machine().accelerator === 'container') await machine().setLink(!isIsolated)
    else await run(isIsolated ? ISOLATE : RECONNECT)
  }
  const untilRunsElsewhere = () =>
    until('it runs on another host', async () => (await runsElsewhere()).length > 0, soon)
  const untilTakenOver = async () => {
    const isRunning = async () => {
      const { power, hostName } = await vms.stateOf(vm)
      return power === 'running' && hostName !== host.name
    }
    await until('another host reports it as running', isRunning, soon)
    await vms.expectData(vm)
  }
  const untilBack = async () => {
    await hosts.allOnline()
    await until('it has caught up', async () => (await machine().sh(HAS_CAUGHT_UP)).code === 0, soon)
  }
  const expectReturn = async () => {
    await untilBack()
    const isForgotten = async () => !(await machine().sh('virsh -q list --all --uuid')).output.includes(vm.id)
    await until('the returned host has removed what it had of the VM', isForgotten, soon)
    const state = await vms.stateOf(vm)
    expect(state).toMatchObject({ power: 'running', problem: null })
    expect([await runsElsewhere(), await processOf(machine(), vm)]).toEqual([[state.hostName], ''])
    await vms.moveTo(vm, host.name)
  }
  /** Resolves with a check that the host was not reset, and its local VM has kept running. */
  const watchLocalVm = async () => {
    const look = async () => [await bootOf(machine()), await processOf(machine(), local)]
    const before = await look()
    expect(before).not.toContain('')
    return async () => expect(await look()).toEqual(before)
  }
  /** A busy host with one processor needs longer to start a guard than its watchdog allows. */
  const crashGuard = async () => {
    if (machine().accelerator !== 'container') return
    const pid = await mainPidOf(machine(), GUARD)
    await run(`kill -KILL ${pid}`)
    await until('the guard was restarted', async () => (await mainPidOf(machine(), GUARD)) !== pid, soon)
  }
  /** Resolves with a check whether the host was reset since. */
  const watchReset = async () => {
    const before = await bootOf(machine())
    return async () => {
      const now = await bootOf(machine())
      return /^[0-9a-f-]{36}\n$/.test(now) && now !== before
    }
  }

  return {
    async prepare() {
      vm = await vms.create(`survivor-${host.name}`, host.name)
      local = await vms.createLocal(`local-${host.name}`, host.name)
      expect((await vms.stateOf(vm)).highAvailability).toEqual({ protected: true, reason: null })
      expect(await vms.reportOf(host.name)).toMatchObject({ watchdog: 'software', failoverSeconds: 35 })
      expect(await run(`grep VmLck /proc/${await mainPidOf(machine(), GUARD)}/status`)).toMatch(/[1-9]\d* kB/)
    },

    async serviceFails() {
      const before = await processOf(machine(), vm)
      const expectUntouched = await watchLocalVm()
      const since = async () => (await guardStateOf(machine())).term?.since ?? expect.fail('there is no term')
      const stoppedAt = await since()
      await run(`systemctl stop ${SERVICE}`)
      await crashGuard()
      const isLongAfter = async () => (await since()) > stoppedAt + LONG_MS
      await until('the guard renews the lease without the service', isLongAfter, soon)
      await run(`systemctl start ${SERVICE}`)
      expect([await processOf(machine(), vm), await isPaused(), await runsElsewhere()]).toEqual([before, false, []])
      await expectUntouched()
    },

    async isCutOff() {
      const expectUntouched = await watchLocalVm()
      const logged = (await guardLog()).length
      await setIsolated(true)
      try {
        await untilLeaseAge(machine(), TIMES.startMs)
        const { term } = await guardStateOf(machine())
        await run(`systemctl restart --no-block ${SERVICE}`)
        await crashGuard()
        const hasPaused = async () => (await guardStateOf(machine())).paused?.includes(vm.id)
        await until('the guard has paused it', hasPaused, soon)
        await untilTakenOver()
        expect([(await guardStateOf(machine())).term, await processOf(machine(), vm)]).toEqual([term, ''])
      } finally {
        await setIsolated(false)
      }
      await expectReturn()
      expect((await guardLog()).slice(logged)).toMatch(/has expired: pausing.*is starting a paused VM.*was fenced/s)
      await expectUntouched()
    },

    /** Resolves with a check that the same guest runs in the same process. */
    async watchGuest() {
      const look = async () => [await processOf(machine(), vm), await vms.bootOf(vm), await runsElsewhere()]
      const [before, expectUntouched] = [await look(), await watchLocalVm()]
      return async () => {
        await until('it has resumed', async () => !(await isPaused()), soon)
        await untilBack()
        expect(await look()).toEqual(before)
        await expectUntouched()
      }
    },

    async expectLongPause() {
      await untilLeaseAge(machine(), LONG_MS)
      expect(await isPaused()).toBe(true)
    },

    async losesPower() {
      const hostId = await vms.hostId(host.name)
      const preview = async () => {
        const found = await hosts.api.get<FailurePreview>(`/api/v1/cluster/members/${hostId}/failure-preview`)
        return found.keepsQuorum && found.vms.some(({ id, targetId }) => id === vm.id && targetId) ? found : undefined
      }
      const expected = await until('the preview restarts it on another host', preview, soon)
      const outcomeOf = ({ id }: Vm) => expected.vms.find(each => each.id === id)
      expect(outcomeOf(local)).toMatchObject({ outcome: 'stops', reason: expect.stringContaining('current host') })
      await machine().off()
      await untilTakenOver()
      const map = await hosts.api.get<ClusterMap>('/api/v1/cluster/map')
      const placeOf = ({ id }: Vm) => map.hosts.find(each => each.vms.some(found => found.id === id))
      expect(placeOf(vm)).toMatchObject({ id: outcomeOf(vm)?.targetId, status: 'online' })
      expect(placeOf(local)).toMatchObject({ id: hostId, status: 'offline' })
      await hosts.boot(host)
      await expectReturn()
    },

    async guardHangs() {
      const hasReset = await watchReset()
      await machine().setLink(false)
      try {
        await run(HANG_GUARD)
        await untilRunsElsewhere()
        expect([await hasReset(), await processOf(machine(), vm)]).toEqual([true, ''])
        await untilTakenOver()
      } finally {
        await machine().setLink(true)
      }
      await expectReturn()
    },

    /** The host is not connected to the others afterwards. */
    async cannotPause() {
      const hasReset = await watchReset()
      const pid = await processOf(machine(), vm)
      await machine().setLink(false)
      // A frozen process does not react to the signal, like one that waits for its storage.
      const freeze = `cd /sys/fs/cgroup && mkdir stuck && echo ${pid} >stuck/cgroup.procs && echo 1 >stuck/cgroup.freeze`
      const waitForStorage = 'setsid -f stat -f /run/limiquantix-pools/* >/dev/null 2>&1'
      await run(machine().accelerator === 'container' ? freeze : waitForStorage)
      await until('the host is reset', hasReset, soon)
    },
  }
}

const FAULTS = {
  serviceFails: 'a host keeps its VMs while its service is down and its guard restarts',
  isCutOff: 'a host that is cut off pauses its VM, and kills it when it starts on another one',
  losesPower: 'the VM of a host without power starts on another one, and stays there when the host is back',
  cannotPause: 'a host on which a protected VM does not come to rest is reset',
} as const

/**
 * Guests with their disks on an NFS server outlast the failures of their hosts. With a `third` host, the faults of the
 * service happen there at the same time: they do not affect its vote, and most of each test is waiting. `first` adds
 * tests before the faults.
 */
export function highAvailabilityStage(hosts: ThreeHosts, third?: Other, first?: (vms: ProtectedVms) => void): void {
  describe('high availability', () => {
    const vms = new ProtectedVms(hosts)
    const all = third === undefined ? [BRAVO] : [BRAVO, third]
    const bravo = faults(hosts, vms, BRAVO, all)
    const beside = third && faults(hosts, vms, third, all)

    beforeAll(async () => await vms.start('high-availability'), 2_400_000)
    afterAll(async () => await vms.stop())

    first?.(vms)

    it(
      'protects VMs in a shared pool',
      async () => void (await Promise.all([bravo.prepare(), beside?.prepare()])),
      TEST_MS,
    )

    if (beside === undefined) {
      for (const fault of ['serviceFails', 'isCutOff', 'losesPower', 'cannotPause'] as const)
        it(FAULTS[fault], bravo[fault], TEST_MS)
      return
    }

    it(`${FAULTS.serviceFails}; ${FAULTS.isCutOff}`, { timeout: TEST_MS }, async () => {
      await Promise.all([beside.serviceFails(), bravo.isCutOff()])
    })
    it('without quorum, protected VMs are paused, and resume when it is restored', { timeout: TEST_MS }, async () => {
      const checks = await Promise.all([bravo.watchGuest(), beside.watchGuest()])
      const setLinks = (up: boolean) => Promise.all(all.map(host => hosts.machineOf(host).setLink(up)))
      await setLinks(false)
      await Promise.all([bravo.expectLongPause(), beside.expectLongPause()]).finally(() => setLinks(true))
      await Promise.all(checks.map(expectResumed => expectResumed()))
    })
    it(FAULTS.losesPower, bravo.losesPower, TEST_MS)
    it('the watchdog resets a host whose guard hangs, before its VM starts elsewhere', bravo.guardHangs, TEST_MS)
    it(FAULTS.cannotPause, bravo.cannotPause, TEST_MS)
  })
}
