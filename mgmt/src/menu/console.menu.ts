import { keyboard } from '../../../installer/dialogue/keyboard.ts'
import type { Card } from '../../../installer/dialogue/link.ts'
import { network } from '../../../installer/dialogue/network.ts'
import { password } from '../../../installer/dialogue/password.ts'
import { choose, type Terminal } from '../../../installer/dialogue/terminal.ts'
import type { Change } from '../host/changes/change.schema.ts'
import { layoutName } from '../host/keyboard/keyboard.rules.ts'
import { ManagementConfig } from '../host/management/management.schema.ts'
import { type MachineFacts, printable, statusLines } from './console.render.ts'
import type { ConsoleAction } from './console.schema.ts'
import { factoryReset, freeUpSpace, type RepairPorts, START_WITHOUT, startWithoutFiles } from './repair.menu.ts'
import { runSelfTest, type SelfTestMenuPorts } from './self-test.menu.ts'
import { switchWebTerminal, type TerminalMenuPorts } from './terminal.menu.ts'
import { saveBundle, updateFromUsb } from './usb.menu.ts'
import type { UsbPorts } from './usb.ports.ts'

/** What the menu needs: the service over its socket, and the machine itself, because the service may be down. */
export interface MenuPorts extends RepairPorts, TerminalMenuPorts {
  machine(): Promise<MachineFacts>
  resetPassword(password: string, revokeTokens: boolean): Promise<void>
  network: {
    get(): Promise<ManagementConfig>
    /** The network interfaces of this machine. */
    interfaces(): Promise<readonly Card[]>
    change(config: ManagementConfig): Promise<Change>
    /** Waits until the change is applied or has ended. */
    applied(id: string): Promise<Change>
    confirm(id: string): Promise<Change>
    revert(id: string): Promise<Change>
  }
  /** Forces quorum with the configuration of this host. */
  continueAlone(confirmName: string): Promise<void>
  /** Allows management access from every network. */
  openFirewall(): Promise<void>
  /** Absent on a serial line, whose terminal has its own layout. */
  keyboard?: { get(): Promise<string>; set(layout: string): Promise<void> } | undefined
  drives: UsbPorts
  selfTest: SelfTestMenuPorts
  restartService(): Promise<void>
  /** Throws for guests that do not shut down, and stops none. */
  shutDownGuests(log: (line: string) => void): Promise<void>
  powerOff(): Promise<void>
  lastLines(): Promise<string[]>
  /** Calls `write` with new lines until aborted. */
  follow(write: (line: string) => void, signal: AbortSignal): Promise<void>
}

/** How the menu was left: to the idle console, or to a shell. */
export type MenuExit = 'idle' | 'shell'
type Step = (terminal: Terminal, ports: MenuPorts) => Promise<MenuExit | undefined>

const yes = (text: string) => /^y(es)?$/i.test(text.trim())
const reasonOf = (error: unknown) => printable(error instanceof Error ? error.message : String(error))

const resetPassword: Step = async (terminal, ports) => {
  const chosen = await password(terminal, "\nThe administrator's new password. Leave it empty to cancel.\n")
  if (chosen === undefined) return
  const revoke = yes(await terminal.line('Revoke all API tokens too? [y/N] '))
  await ports.resetPassword(chosen, revoke)
  terminal.write('The password is set. All sessions were logged out.\nAny second factors of admin were removed.\n')
}

const changeNetwork: Step = async (terminal, ports) => {
  const [{ card, bond }, interfaces] = await Promise.all([ports.network.get(), ports.network.interfaces()])
  const current = { ...(card && { card }), ...(bond && { bond }) }
  const config = ManagementConfig.parse(await network(terminal, interfaces, current))
  if (!yes(await terminal.line('Apply these settings? They are reverted unless you confirm them. [y/N] '))) return
  terminal.write('Applying …\n')
  const { id } = await ports.network.change(config)
  const change = await ports.network.applied(id)
  if (change.status !== 'waiting') {
    terminal.write(`Not changed: ${printable(change.reason ?? change.status)}\n`)
    return
  }
  const seconds = change.remainingSeconds
  const typed = await terminal.line(`In effect. Type "confirm" within ${seconds} s, or they are reverted: `)
  const isConfirmed = typed.trim() === 'confirm'
  await (isConfirmed ? ports.network.confirm(id) : ports.network.revert(id))
  terminal.write(isConfirmed ? 'Confirmed.\n' : 'Reverted.\n')
}

const openFirewall: Step = async (terminal, ports) => {
  terminal.write(
    '\nThe UI and the API can then be reached from all networks, until the firewall is configured again.\n',
  )
  if (!yes(await terminal.line('Open the firewall? [y/N] '))) return
  await ports.openFirewall()
  terminal.write('The firewall is open.\n')
}

const continueAlone: Step = async (terminal, ports) => {
  const name = (await ports.status())?.stuckCluster
  if (name === undefined) return
  terminal.write(
    "\nThe cluster will continue with this host's configuration. Do this only if the other hosts will not be " +
      'back soon.\n',
  )
  terminal.write(
    'Hosts that come back rejoin it. Changes made on them to accounts, API tokens and bridged networks in the\n',
  )
  terminal.write('meantime are lost.\n')
  const typed = await terminal.line(`Type the name of the cluster, ${printable(name)}, to continue: `)
  if (typed.trim() === '') return
  await ports.continueAlone(typed.trim())
  terminal.write('The cluster accepts changes again.\n')
}

const changeKeyboard: Step = async (terminal, ports) => {
  if (ports.keyboard === undefined) return
  const chosen = await keyboard(terminal, await ports.keyboard.get())
  await ports.keyboard.set(chosen)
  terminal.write(`The keyboard layout is now ${layoutName(chosen)}.\n`)
}

/** For actions that repair a host which cannot write any more: then the journal entry is enough. */
const noteIfPossible = async (terminal: Terminal, ports: MenuPorts, action: ConsoleAction) => {
  await ports.note(action).catch(error => terminal.write(`This was recorded in the journal only: ${reasonOf(error)}\n`))
}

const restart: Step = async (terminal, ports) => {
  await noteIfPossible(terminal, ports, 'restart-service')
  terminal.write('Restarting the management service …\n')
  await ports.restartService()
  terminal.write('The service is running.\n')
}

const logs: Step = async (terminal, ports) => {
  for (const line of await ports.lastLines()) terminal.write(`${printable(line)}\n`)
  const typed = await terminal.line('Enter to go back, "f" and Enter to follow: ')
  if (typed.trim() !== 'f') return
  terminal.write('Following the log. Press Enter to stop.\n')
  const end = new AbortController()
  const following = ports.follow(line => terminal.write(`${printable(line)}\n`), end.signal)
  await terminal.line('')
  end.abort()
  await following
}

const power =
  (action: 'power-off' | 'reboot'): Step =>
  async (terminal, ports) => {
    const running = (await ports.status())?.runningVms
    const vms =
      running === undefined
        ? 'The number of running virtual machines is unknown'
        : `Virtual machines running: ${running}`
    const typed = await terminal.line(`${vms}; they are shut down first. Type "${action}" to continue: `)
    if (typed.trim() !== action) return
    await noteIfPossible(terminal, ports, action)
    try {
      await ports.shutDownGuests(line => terminal.write(`${printable(line)}\n`))
    } catch (error) {
      terminal.write(`${reasonOf(error)}\n`)
      // The shutdown of the host stops them.
      if ((await terminal.line('Type "force", or press Enter to leave the host running: ')).trim() !== 'force') return
    }
    await (action === 'reboot' ? ports.reboot() : ports.powerOff())
    return 'idle'
  }

const supportBundle: Step = async (terminal, ports) => {
  await saveBundle(terminal, ports.drives)
  return undefined
}

const selfTest: Step = async (terminal, ports) => {
  await runSelfTest(terminal, ports.selfTest, ports.drives)
  return undefined
}

const update: Step = async (terminal, ports) =>
  (await updateFromUsb(terminal, ports.drives)) ? await power('reboot')(terminal, ports) : undefined

const rootShell: Step = async (terminal, ports) => {
  terminal.write('\nA root shell can damage this host and everything on it. Opening it is recorded.\n')
  if ((await terminal.line('Type "shell" to continue: ')).trim() !== 'shell') return
  // What fills the state partition may be something that only a shell can delete.
  await ((await ports.state.shortage()) ? noteIfPossible(terminal, ports, 'shell') : ports.note('shell'))
  return 'shell'
}

const STEPS: { words: string; value: Step }[] = [
  { words: 'Refresh', value: async () => undefined },
  { words: 'Management network', value: changeNetwork },
  { words: 'Allow management access from any network', value: openFirewall },
  { words: "Reset the administrator's password", value: resetPassword },
  { words: 'Restart the management service', value: restart },
  { words: 'Logs', value: logs },
  { words: 'Support bundle to a USB drive', value: supportBundle },
  { words: 'Update from a USB drive', value: update },
  { words: 'Reboot', value: power('reboot') },
  { words: 'Power off', value: power('power-off') },
  { words: 'Factory reset', value: factoryReset },
  { words: 'Shell', value: rootShell },
  { words: 'Keyboard layout', value: changeKeyboard },
  { words: 'Self-test', value: selfTest },
  { words: 'Terminal in the web UI', value: switchWebTerminal },
  { words: 'Exit', value: async () => 'idle' },
  { words: 'Force quorum without the other hosts', value: continueAlone },
  { words: 'Free up disk space', value: freeUpSpace },
  { words: START_WITHOUT, value: startWithoutFiles },
]

/** The menu items in order, numbered from 1. */
export const MENU_LABELS: readonly string[] = STEPS.map(({ words }) => words)

/** Shows status and menu until the user exits. A failed action shows its reason and returns to the menu. */
export async function menu(
  terminal: Terminal,
  ports: MenuPorts,
  hasEnded: (error: unknown) => boolean,
): Promise<MenuExit> {
  for (;;) {
    const [status, machine, shortage] = await Promise.all([ports.status(), ports.machine(), ports.state.shortage()])
    terminal.write(`\n${statusLines(status, machine).join('\n')}\n`)
    const isOffered = ({ value }: (typeof STEPS)[number]) => {
      if (value === changeKeyboard) return ports.keyboard !== undefined
      if (value === freeUpSpace) return shortage !== undefined
      if (value === startWithoutFiles) return machine.startFailure !== undefined
      return value !== continueAlone || status?.stuckCluster !== undefined
    }
    const steps = STEPS.filter(isOffered)
    const step = await choose(terminal, 'Menu', steps)
    try {
      const left = await step(terminal, ports)
      if (left !== undefined) return left
    } catch (error) {
      if (hasEnded(error)) throw error
      terminal.write(`Failed: ${reasonOf(error)}\n`)
    }
  }
}
