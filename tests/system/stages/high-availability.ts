import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { TIMES } from '../../../mgmt/src/cluster/failover/failover.rules.ts'
import type { Vm } from '../../../mgmt/src/vms/vm.schema.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME } from '../context.ts'
import type { Machine } from '../machine.ts'
import { ProtectedVms, processOf } from '../protected-vms.ts'
import { BRAVO, BUSY_MS, type Other, soon, type ThreeHosts } from '../three-hosts.ts'

const SERVICE = 'limiquantixd.service'
/** The other hosts wait for more than two minutes, and start the VM then. */
const TAKEN_OVER = { deadlineMs: 2 * BUSY_MS, everyMs: 2_000 }
/** On the console at the beginning of each boot. */
const FIRMWARE = 'BdsDxe: starting'
const TEST_MS = 3_600_000
const SERVICE_PID = `systemctl show --property=MainPID --value ${SERVICE}`
/**
 * Seven crashes, after which a back-off would have grown to a minute. The loop runs inside the host: the lease is not
 * renewed in the meantime, so any delay of the test would count against it.
 */
const CRASH_LOOP = `pid=$(${SERVICE_PID})
for _ in $(seq 7); do
  [ "$pid" -gt 0 ] && kill -KILL "$pid" || exit 1
  killed=$pid
  while [ "$pid" = 0 ] || [ "$pid" = "$killed" ]; do sleep 0.2; pid=$(${SERVICE_PID}); done
done`

const bootOf = async (machine: Machine) => (await machine.sh('cat /proc/sys/kernel/random/boot_id', 20_000)).output
const serviceOf = async (machine: Machine) => Number((await machine.sh(SERVICE_PID)).output)

/** The deadline of the guard, and the seconds since the renewal that set it. */
async function leaseOf(machine: Machine): Promise<{ deadline: number; age: number }> {
  const { output } = await machine.sh("cut -d' ' -f1 /run/limiquantix/guard /proc/uptime")
  const [deadline = 0, uptime = 0] = output.split(/\s+/).map(Number)
  return { deadline, age: uptime - deadline + TIMES.resetMs / 1000 }
}
const untilLeaseAge = (machine: Machine, seconds: number) =>
  until(`the lease is ${seconds} s old`, async () => (await leaseOf(machine)).age >= seconds, soon)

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
  const untilTakenOver = async () => {
    await until('it runs on another host', async () => (await runsElsewhere()).length > 0, TAKEN_OVER)
    await until('its new host reports it', async () => (await vms.stateOf(vm)).power === 'running', soon)
    await vms.expectData(vm)
  }
  const expectReturn = async () => {
    await hosts.allOnline()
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
  const untilReplaced = (pid: number) =>
    until('another service runs', async () => ![0, pid].includes(await serviceOf(machine())), soon)

  return {
    async prepare() {
      vm = await vms.create(`survivor-${host.name}`, host.name)
      local = await vms.createLocal(`local-${host.name}`, host.name)
      expect((await vms.stateOf(vm)).highAvailability).toEqual({ protected: true, reason: null })
      expect((await machine().sh('systemctl is-active limiquantix-guard.service')).output).toBe('active\n')
    },

    async serviceFails() {
      const before = await processOf(machine(), vm)
      const expectUntouched = await watchLocalVm()
      const expectRenewal = async () => {
        const { deadline } = await leaseOf(machine())
        await until('it renews the lease', async () => (await leaseOf(machine())).deadline > deadline, soon)
        await until('it is ready', async () => (await machine().sh(`systemctl is-active ${SERVICE}`)).code === 0, soon)
      }
      await machine().sh(`systemctl restart ${SERVICE}`, BUSY_MS)
      await expectRenewal()
      const { code, output } = await machine().sh(CRASH_LOOP, BUSY_MS)
      expect(code, output).toBe(0)
      await expectRenewal()
      const hung = await serviceOf(machine())
      await machine().sh(`kill -STOP ${hung}`)
      await untilReplaced(hung)
      await expectRenewal()
      expect([await processOf(machine(), vm), await runsElsewhere()]).toEqual([before, []])
      await expectUntouched()
    },

    async serviceStaysDown() {
      const expectUntouched = await watchLocalVm()
      await machine().sh(`systemctl stop ${SERVICE}`, BUSY_MS)
      await until('the guard has killed it', async () => (await processOf(machine(), vm)) === '', soon)
      expect((await leaseOf(machine())).age).toBeLessThan(TIMES.takeOverMs / 1000)
      expect(await runsElsewhere(), 'it did not run twice').toEqual([])
      await untilTakenOver()
      await expectUntouched()
      await machine().sh(`systemctl start ${SERVICE}`, BUSY_MS)
      await expectReturn()
    },

    async isCutOff() {
      const expectUntouched = await watchLocalVm()
      await machine().setLink(false)
      try {
        await untilLeaseAge(machine(), 15)
        const { deadline } = await leaseOf(machine())
        await machine().sh(`systemctl restart ${SERVICE}`, BUSY_MS)
        await until('it is off where it was', async () => (await processOf(machine(), vm)) === '', soon)
        expect(await runsElsewhere(), 'it did not run twice').toEqual([])
        await untilTakenOver()
        expect([(await leaseOf(machine())).deadline, await processOf(machine(), vm)]).toEqual([deadline, ''])
        await expectUntouched()
      } finally {
        await machine().setLink(true)
      }
      await expectReturn()
    },

    async losesPower() {
      await machine().off()
      await untilTakenOver()
      await hosts.boot(host)
      await expectReturn()
    },

    /** The host is not connected to the others afterwards. */
    async cannotKill() {
      const [before, shown] = [await bootOf(machine()), (await machine().console()).length]
      await machine().sh(`systemctl stop ${SERVICE}`, BUSY_MS)
      // A process that its parent does not collect stays, as one does that waits for its storage.
      const stuck = `sh -c 'sleep 600 & echo $! >/run/libvirt/qemu/stuck.pid; exec sleep 600'`
      const { code, output } = await machine().sh(
        [
          `setsid -f ${stuck} >/dev/null 2>&1`,
          `echo '<uuid>stuck</uuid>' >/run/libvirt/qemu/stuck.xml`,
          'echo "$(($(cut -d. -f1 /proc/uptime) + 5)) stuck" >/run/limiquantix/guard.new',
          'mv /run/limiquantix/guard.new /run/limiquantix/guard',
        ].join(' && '),
      )
      expect(code, output).toBe(0)
      const hasReset = async () => {
        // The boot loader of an emulated host would take a command for keys.
        if (machine().accelerator !== 'container') return (await machine().console()).includes(FIRMWARE, shown)
        const now = await bootOf(machine())
        return /^[0-9a-f-]{36}\n$/.test(now) && now !== before
      }
      await until('the host is reset', hasReset, soon)
    },
  }
}

const FAULTS = {
  serviceFails: 'a service that restarts, crashes or hangs costs no VM',
  isCutOff: 'a host that is cut off fences itself although its service restarts, and its VM starts on another one',
  serviceStaysDown: 'the guard kills the protected VM of a host without its service, and spares the local one',
  losesPower: 'the VM of a host without power starts on another one, and stays there when the host is back',
} as const

/**
 * Guests with their disks on an NFS server outlast the failures of their hosts. With a `third` host, the faults of the
 * service happen there at the same time: they do not affect its vote, and most of each test is waiting.
 */
export function highAvailabilityStage(hosts: ThreeHosts, third?: Other): void {
  describe('high availability', () => {
    const vms = new ProtectedVms(hosts)
    const all = third === undefined ? [BRAVO] : [BRAVO, third]
    const bravo = faults(hosts, vms, BRAVO, all)
    const beside = third && faults(hosts, vms, third, all)

    beforeAll(async () => await vms.start('high-availability'), 2_400_000)
    afterAll(async () => await vms.stop())

    it(
      'protects VMs in a shared pool',
      async () => void (await Promise.all([bravo.prepare(), beside?.prepare()])),
      TEST_MS,
    )

    if (beside === undefined) {
      // Without `serviceFails`: an emulated service needs a minute or more to start, and the guard allows it less.
      for (const fault of ['isCutOff', 'serviceStaysDown', 'losesPower'] as const)
        it(FAULTS[fault], bravo[fault], TEST_MS)
    } else {
      for (const [ofService, ofHost] of [
        ['serviceFails', 'isCutOff'],
        ['serviceStaysDown', 'losesPower'],
      ] as const) {
        const both = async () => void (await Promise.all([beside[ofService](), bravo[ofHost]()]))
        it(`${FAULTS[ofService]}; ${FAULTS[ofHost]}`, both, TEST_MS)
      }
    }

    it('the guard resets a host on which a protected VM cannot be killed', bravo.cannotKill, TEST_MS)
  })
}
