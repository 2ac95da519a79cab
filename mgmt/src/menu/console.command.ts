import { hostname } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { ReadStream, WriteStream } from 'node:tty'
import type { z } from 'zod'
import type { Terminal } from '../../../installer/dialogue/terminal.ts'
import { Gone, ttyTerminal } from '../../../installer/dialogue/tty.ts'
import { version } from '../core/lib/version.ts'
import { isOver } from '../host/changes/change.rules.ts'
import { ManagementConfig } from '../host/management/management.schema.ts'
import { ENABLED_MARK } from '../host/terminal/terminal.rules.ts'
import { readText, remove, replaceFile, spaceOf } from '../system/files/files.ts'
import { isAtScreen } from '../system/machine/keyboard.ts'
import { readCounters, readMemoryTotal } from '../system/machine/proc.ts'
import { readHardwareInterfaces } from '../system/machine/sys.ts'
import type { JournalEntry } from '../system/systemd/journalctl.parse.ts'
import { journalBackwards, journalFollow } from '../system/systemd/journalctl.ts'
import { failedUnits, powerOff, reboot, restartUnit } from '../system/systemd/systemctl.ts'
import { askService, ServiceDown } from './console.client.ts'
import { type MenuPorts, menu } from './console.menu.ts'
import type { MachineFacts } from './console.render.ts'
import { ConsoleChange, ConsoleKeyboard, ConsoleStatus, ConsoleTask, Nothing } from './console.schema.ts'
import { statePorts } from './repair.command.ts'
import { readStartFailure } from './start-failure.ts'
import { usbPorts } from './usb.command.ts'

const RUN_DIR = '/run/limiquantix'
const SOCKET = `${RUN_DIR}/console.sock`
/** File that makes the initrd reset the host on the next boot. */
const RESET_MARK = '/var/lib/limiquantix/factory-reset'
const TERMINAL_MARK = `/var/lib/limiquantix/${ENABLED_MARK}`
const SERVICE = 'limiquantixd.service'
const LAST_LINES = 40
/** Minutes without input after which the menu closes. */
const IDLE_MINUTES = 10
/** Exit code that makes the calling script open a shell. */
const EXIT_SHELL = 10

async function machine(): Promise<MachineFacts> {
  const disk = async (name: string, path: string) => {
    const { capacityBytes, availableBytes } = await spaceOf(path)
    return { name, capacityBytes, usedBytes: capacityBytes - availableBytes }
  }
  const [counters, memoryBytes, failed, ...disks] = await Promise.all([
    readCounters(new Set()),
    readMemoryTotal(),
    failedUnits().catch(() => ['(not known)']),
    disk('state', '/var'),
    disk('local', '/srv/local'),
  ])
  const { memoryUsedBytes, loadAverage } = counters
  const startFailure = await readStartFailure(RUN_DIR)
  return { version, startFailure, failedUnits: failed, load: loadAverage, memoryUsedBytes, memoryBytes, disks }
}

const lineOf = ({ realtime, fields }: JournalEntry) => {
  const at = new Date(realtime / 1000).toISOString().slice(5, 19).replace('T', ' ')
  return `${at} ${fields.get('SYSLOG_IDENTIFIER') ?? ''}: ${fields.get('MESSAGE') ?? ''}`
}

function portsOn(tty: string, atScreen: boolean, shutDownGuests: MenuPorts['shutDownGuests']): MenuPorts {
  const post = <T extends z.ZodType>(url: string, schema: T, body?: object) =>
    askService(SOCKET, ['POST', url], schema, body)
  const change = (id: string) => askService(SOCKET, ['GET', `/changes/${id}`], ConsoleChange)
  return {
    machine,
    status: () =>
      askService(SOCKET, ['GET', '/status'], ConsoleStatus).catch(error => {
        if (error instanceof ServiceDown) return undefined
        throw error
      }),
    async note(action) {
      // Standard error goes to the journal.
      process.stderr.write(`console ${tty}: ${action}\n`)
      await post('/note', Nothing, { action }).catch(error => {
        if (!(error instanceof ServiceDown)) throw error
      })
    },
    resetPassword: async (password, revokeTokens) =>
      void (await post('/password', Nothing, { password, revokeTokens })),
    network: {
      get: () => askService(SOCKET, ['GET', '/network'], ManagementConfig),
      interfaces: readHardwareInterfaces,
      change: config => post('/network', ConsoleChange, { config }),
      async applied(id) {
        for (;;) {
          const current = await change(id)
          if (current.status === 'waiting' || isOver(current.status)) return current
          await delay(500)
        }
      },
      confirm: id => post(`/changes/${id}/confirm`, ConsoleChange),
      revert: id => post(`/changes/${id}/revert`, ConsoleChange),
    },
    async continueAlone(confirmName) {
      let task = await post('/cluster/continue-alone', ConsoleTask, { confirmName })
      while (task.endedAt === null) {
        await delay(500)
        task = await askService(SOCKET, ['GET', `/tasks/${task.id}`], ConsoleTask)
      }
      if (task.error !== null) throw new Error(task.error.message)
    },
    openFirewall: async () => void (await post('/firewall/open', Nothing)),
    ...(atScreen && {
      keyboard: {
        get: async () => (await askService(SOCKET, ['GET', '/keyboard'], ConsoleKeyboard)).layout,
        set: async layout => void (await post('/keyboard', ConsoleKeyboard, { layout })),
      },
    }),
    webTerminal: {
      isEnabled: async () => (await readText(TERMINAL_MARK)) !== undefined,
      set: enabled => (enabled ? replaceFile(TERMINAL_MARK, '', 0o600) : remove(TERMINAL_MARK)),
    },
    drives: usbPorts(SOCKET),
    selfTest: {
      start: () => post('/self-test', ConsoleTask),
      task: id => askService(SOCKET, ['GET', `/tasks/${id}`], ConsoleTask),
    },
    restartService: () => restartUnit(SERVICE, 180_000),
    shutDownGuests,
    powerOff,
    reboot,
    async lastLines() {
      const lines: string[] = []
      const enough = new AbortController()
      for await (const entry of journalBackwards({ boot: '0' }, undefined, enough.signal)) {
        lines.unshift(lineOf(entry))
        if (lines.length >= LAST_LINES) break
      }
      enough.abort()
      return lines
    },
    async follow(write, signal) {
      for await (const entry of journalFollow({}, undefined, signal)) write(lineOf(entry))
    },
    hostName: hostname,
    state: statePorts,
    markFactoryReset: disks => replaceFile(RESET_MARK, `${disks}\n`, 0o600),
    unmarkFactoryReset: () => remove(RESET_MARK),
  }
}

/** Closes the menu after some time without input, because an unattended menu should not stay open. */
function withIdleTimeout(terminal: Terminal, leave: () => void): Terminal {
  const timed = async (prompt: () => Promise<string>) => {
    const timer = setTimeout(leave, IDLE_MINUTES * 60_000)
    try {
      return await prompt()
    } finally {
      clearTimeout(timer)
    }
  }
  return {
    write: text => terminal.write(text),
    line: prompt => timed(() => terminal.line(prompt)),
    secret: prompt => timed(() => terminal.secret(prompt)),
  }
}

/** `limiquantixd console TTY`: the menu on this terminal. Returns the exit code, which may ask for a shell. */
export async function runConsole(tty: string, shutDownGuests: MenuPorts['shutDownGuests']): Promise<number> {
  const input = new ReadStream(0)
  const terminal = withIdleTimeout(ttyTerminal(input, new WriteStream(1)), () => input.destroy())
  try {
    const left = await menu(terminal, portsOn(tty, await isAtScreen(), shutDownGuests), error => error instanceof Gone)
    return left === 'shell' ? EXIT_SHELL : 0
  } catch (error) {
    if (!(error instanceof Gone)) throw error
    return 0
  } finally {
    input.destroy()
  }
}
