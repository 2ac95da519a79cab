import { constants, existsSync, openSync, readdirSync, readFileSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import type { DescriptorStore } from '../systemd/resident-unit.ts'

const SYSFS = '/sys/class/watchdog'
/** WDIOF_ALARMONLY: the device reports a timeout to a management engine, and resets nothing. */
const ALARM_ONLY = 0x400
/** The VMs of a lease without a guard are taken over after 130 seconds, whatever the timeout. */
const MAX_SECONDS = 90
/** On many boards, Intel's watchdog resets the host only when its timeout has passed twice. */
const COUNTS_TWICE = 'iTCO_wdt'
const SOFTDOG = 'Software Watchdog'

/** All watchdogs of the host as one: a hardware watchdog may be disabled by the firmware, and softdog needs the kernel. */
export interface Watchdog {
  /** The longest time that one of them needs to reset the host. */
  readonly timeoutMs: number
  /** Whether there is another one than softdog. */
  readonly isHardware: boolean
  feed(): void
  /** Takes effect when this process ends. */
  disarm(): void
}

function readWatchdog(sysfs: string, name: string) {
  const attribute = (file: string) => readFileSync(join(sysfs, name, file), 'utf8').trim()
  return {
    name,
    identity: attribute('identity'),
    timeoutSeconds: Number(attribute('timeout')),
    /** How long before the timeout it interrupts the kernel, which may panic. 0 if it does not. */
    pretimeoutSeconds: existsSync(join(sysfs, name, 'pretimeout')) ? Number(attribute('pretimeout')) : 0,
    isAlarmOnly: (Number(attribute('options')) & ALARM_ONLY) !== 0,
  }
}
export type WatchdogDevice = ReturnType<typeof readWatchdog>

/** The watchdogs of this host, without arming them. */
export const listWatchdogs = (sysfs = SYSFS): WatchdogDevice[] =>
  existsSync(sysfs) ? readdirSync(sysfs).map(name => readWatchdog(sysfs, name)) : []

const secondsOf = ({ identity, timeoutSeconds }: WatchdogDevice) => timeoutSeconds * (identity === COUNTS_TWICE ? 2 : 1)

/**
 * Arms the watchdogs, or continues with those of the previous process. Opening or closing a watchdog feeds it, so systemd
 * holds them open: otherwise a process that crashes again and again would keep the host from being reset.
 */
export function openWatchdogs(store: DescriptorStore, sysfs = SYSFS, devices = '/dev'): Watchdog {
  const open = new Map(store.inherited)
  const problems: string[] = []
  for (const name of open.size === 0 ? readdirSync(sysfs) : []) {
    try {
      const device = readWatchdog(sysfs, name)
      const seconds = secondsOf(device)
      if (device.isAlarmOnly || !(seconds > 0 && seconds <= MAX_SECONDS)) continue
      if (device.pretimeoutSeconds > 0) problems.push(`${name} has a pretimeout of ${device.pretimeoutSeconds} s`)
      else open.set(name, openSync(join(devices, name), constants.O_WRONLY))
    } catch (error) {
      problems.push(String(error))
    }
  }
  if (open.size === 0) throw new Error(['this host has no usable watchdog', ...problems].join(': '))
  if (store.inherited.size === 0) for (const [name, descriptor] of open) store.keep(name, descriptor)

  const names = [...open.keys()]
  const armed = names.map(name => readWatchdog(sysfs, name))
  const write = (text: string) => {
    for (const descriptor of open.values()) writeSync(descriptor, text)
  }
  return {
    timeoutMs: 1000 * Math.max(...armed.map(secondsOf)),
    isHardware: armed.some(({ identity }) => identity !== SOFTDOG),
    feed: () => write('.'),
    disarm() {
      write('V')
      names.forEach(store.release)
    },
  }
}

/** Resets the host without writing anything that is cached or queued. */
export const resetNow = (trigger = '/proc/sysrq-trigger'): void => writeFileSync(trigger, 'b')
