import { expect } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { until } from '../lib/wait.ts'
import type { StageContext } from './context.ts'
import { guestConsole } from './guest-console.ts'
import { PROBED_PORTS } from './random-rules.ts'
import { BUSY_MS, soon } from './three-hosts.ts'

/** The exit code of timeout(1). */
const TIMED_OUT = 124
/** Tries `address/port` and `address/icmp` side by side, and prints those that respond. */
const PROBE =
  'for t; do (a=$(dirname $t); p=$(basename $t); if [ $p = icmp ]; then ping -c 1 -W 3 $a; ' +
  'else nc -w 3 $a $p </dev/null | grep hi; fi >/dev/null 2>&1 && echo "open=$t") & done; wait'

/** Finds out which ports of test guests are open: from another guest, and from the host of `context`. */
export function probesOf(context: StageContext) {
  const inGuest = async ({ vm }: { vm: Vm }, line: string) => {
    using serial = await guestConsole(context, vm)
    return (await serial.command(`sh ${line}; echo "[end $?]"`, /\$\?\]"\s+(.*)\[end \d+\]/s, BUSY_MS))[1] ?? ''
  }
  const connect = async (address: string, port: number) =>
    (await context.machine.sh(`timeout 2 bash -c 'cat </dev/tcp/${address}/${port}'`)).code
  const untilOpen = (address: string, port: number) =>
    until(`port ${port} is open`, async () => (await connect(address, port)) === 0, soon)

  return {
    inGuest,
    connect,
    untilOpen,

    /** The address that a guest has got by DHCP for its first adapter. */
    leasedAddress(guest: { vm: Vm }) {
      const find = async () => /inet ([\d.]+)/.exec(await inGuest(guest, 'ip address show dev eth0'))?.[1]
      return until(`${guest.vm.name} has an address`, find, soon)
    },

    /** Has a guest respond on `PROBED_PORTS`, and gives it the script /tmp/probe. */
    listen: (guest: { vm: Vm }) =>
      inGuest(
        guest,
        `for p in ${PROBED_PORTS.join(' ')}; do nc -ll -p $p -e echo hi & done; echo '${PROBE}' >/tmp/probe`,
      ),

    /** For a guest whose rules only allow SSH. The host sends 50 pings a second during `work`, until SSH is open again. */
    async expectNeverOpen(address: string, unit: string, work: () => Promise<unknown>) {
      await context.run(
        `systemd-run --unit=${unit} --collect --property=SuccessExitStatus=1 ping -q -n -i 0.02 ${address}`,
      )
      await work()
      await untilOpen(address, 22)
      expect(await connect(address, 80)).toBe(TIMED_OUT)
      await context.run(`systemctl kill --signal=INT ${unit}`)
      const summary = async () =>
        /(\d+) packets transmitted, (\d+) received/.exec(await context.run(`journalctl --unit=${unit} --output=cat`))
      const [, sent, received] = await until('ping has ended', summary, soon)
      expect([Number(sent) > 10, received]).toEqual([true, '0'])
    },
  }
}
