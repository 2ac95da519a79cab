import { describe, expect, it } from 'vitest'
import { until } from '../lib/wait.ts'
import { PASSWORD, type StageContext } from './context.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { GUARD, HANG_GUARD, mainPidOf } from './guard.ts'
import { rebooted } from './host-reboot.ts'
import { onSavedHost } from './suite.ts'

const SOON = { deadlineMs: 300_000, everyMs: 1_000 }
/** On the console at the beginning of each boot. */
const FIRMWARE = 'BdsDxe: starting'
const OF_SYSTEMD = 'systemctl show --property=RuntimeWatchdogUSec --value'
const WATCHDOGS = 'for each in /sys/class/watchdog/*; do cat $each/identity $each/state $each/timeout | xargs; done'
const timeout = 1_200_000

/** The guard of a standalone host has no lease to renew, but feeds the watchdogs all the same. */
function watchdogStage(context: StageContext): void {
  describe('the guard', () => {
    const hangUntilReset = async () => {
      const { machine } = context
      const bootId = await context.run('cat /proc/sys/kernel/random/boot_id')
      const shown = (await machine.console()).length
      await context.run(`sync && ${HANG_GUARD}`)
      // The boot loader would take a command for keys.
      await until('the host is reset', async () => (await machine.console()).includes(FIRMWARE, shown), SOON)
      await rebooted(context, bootId)
      await context.api.login(PASSWORD)
    }

    it('takes the watchdogs over from systemd, and returns them', { timeout }, async () => {
      await context.run(`systemctl start ${GUARD}`, SOON.deadlineMs)
      expect(await context.run(WATCHDOGS)).toBe('iTCO_wdt active 7\nSoftware Watchdog active 10')
      expect(await context.run(`systemctl show --property=NFileDescriptorStore --value ${GUARD}`)).toBe('2')

      await context.run('modprobe sunrpc')
      const ownView = `nsenter --target ${await mainPidOf(context.machine, GUARD)} --mount`
      expect(await context.run(`${ownView} ls /sys/kernel/debug/sunrpc`)).toContain('rpc_clnt')
      expect(await context.run(`${ownView} test -w /proc/sysrq-trigger && echo writable`)).toBe('writable')

      await context.run(`systemctl stop ${GUARD}`, SOON.deadlineMs)
      const returned = /^iTCO_wdt active 30\nSoftware Watchdog inactive/
      await until('systemd feeds the first one again', async () => returned.test(await context.run(WATCHDOGS)), SOON)
      expect(await context.run(OF_SYSTEMD)).toBe('30s')
    })

    it('has its host reset by the hardware watchdog when it hangs', { timeout }, async () => {
      const { machine } = context
      if (!(machine instanceof EmulatedMachine)) return expect.fail('this needs an emulated host')
      await context.run('modprobe --remove softdog && modprobe softdog soft_noboot=1')
      await context.run(`systemctl start ${GUARD}`, SOON.deadlineMs)
      await machine.appliance.monitor('watchdog-set-action', { action: 'reset' })
      await hangUntilReset()
      await machine.appliance.monitor('watchdog-set-action', { action: 'none' })
    })

    it('has its host reset by softdog when the hardware watchdog does nothing', { timeout }, async () => {
      await context.run(`systemctl start ${GUARD}`, SOON.deadlineMs)
      await hangUntilReset()
    })
  })
}

onSavedHost({ title: 'the watchdogs of a host', name: 'watchdog', stages: [watchdogStage] })
