import { choose, type Terminal } from '../../../installer/dialogue/terminal.ts'
import { STORE } from '../core/state/files.rules.ts'
import { describeLargest, type Shortage } from '../core/state/space.rules.ts'
import { paragraph, printable } from './console.render.ts'
import type { ConsoleAction, ConsoleStatus } from './console.schema.ts'

/** The steps of the menu that give up some or all of the state partition. They work without the service. */

/** What data on other disks needs of the state partition. */
export interface Dependents {
  ceph?: { poolId: string; hasOnlyMonitor: boolean } | undefined
  /** The encrypted pools that this host unlocks automatically. */
  unlockedPoolIds: readonly string[]
}

export interface RepairPorts {
  /** Undefined when the service does not respond. */
  status(): Promise<ConsoleStatus | undefined>
  /** Records the action in the audit log if the service runs, and in the journal in any case. */
  note(action: ConsoleAction): Promise<void>
  reboot(): Promise<void>
  hostName(): string
  /** Requests a factory reset on the next boot. */
  markFactoryReset(disks: 'keep' | 'erase'): Promise<void>
  /** Cancels the request; does nothing without one. */
  unmarkFactoryReset(): Promise<void>
  state: {
    dependents(): Promise<Dependents>
    shortage(): Promise<Shortage | undefined>
    freeUp(): Promise<void>
    blockingFiles(): string[]
    discard(names: readonly string[]): Promise<void>
  }
}

export const START_WITHOUT = 'Start without the damaged files'

async function confirms(terminal: Terminal, prompt: string, word: string): Promise<boolean> {
  if ((await terminal.line(prompt)).trim() === word) return true
  terminal.write('Nothing was changed.\n')
  return false
}

/** Names what a reset does to pools, and has a loss of data confirmed. */
async function acceptsLosses(terminal: Terminal, ports: RepairPorts): Promise<boolean> {
  const [{ ceph, unlockedPoolIds }, status] = await Promise.all([ports.state.dependents(), ports.status()])
  const nameOf = (id: string) => `"${status?.poolNames?.[id] ?? id}"`
  terminal.write(
    paragraph('Stored passwords and keys are deleted. Backups can then be read only with their passphrase.'),
  )
  for (const id of unlockedPoolIds)
    terminal.write(paragraph(`The encrypted pool ${nameOf(id)} can then be unlocked only with its passphrase.`))
  if (ceph === undefined) return true
  const pool = `the Ceph pool ${nameOf(ceph.poolId)}`
  const loss = ceph.hasOnlyMonitor
    ? `This host runs the only monitor of ${pool}. ALL VOLUMES IN THAT POOL ARE LOST, on every host. Move them to another pool first.`
    : `This host is part of ${pool}, which loses the monitor and the disks that it has here. Data without a current copy on another host is lost. Remove the host from the pool first.`
  terminal.write(paragraph(loss))
  return await confirms(terminal, 'Type "lose data" to continue anyway: ', 'lose data')
}

export async function factoryReset(terminal: Terminal, ports: RepairPorts): Promise<'idle' | undefined> {
  const disks = await choose(terminal, 'Factory reset: settings, password, networks and VM definitions are lost', [
    { words: "Keep the virtual machines' disks, TPM state and UEFI variables", value: 'keep' as const },
    { words: 'Erase them too', value: 'erase' as const },
    { words: 'Go back', value: undefined },
  ])
  if (disks === undefined || !(await acceptsLosses(terminal, ports))) return
  const name = ports.hostName()
  if (!(await confirms(terminal, `Type the host name, ${printable(name)}, to reset and restart now: `, name))) return
  await ports.note('factory-reset')
  try {
    await ports.markFactoryReset(disks)
    await ports.reboot()
  } catch (error) {
    // Otherwise a later reboot for another reason would reset the host.
    await ports.unmarkFactoryReset()
    throw error
  }
  return 'idle'
}

export async function freeUpSpace(terminal: Terminal, { state, note }: RepairPorts): Promise<undefined> {
  const show = async () => {
    const shortage = await state.shortage()
    const usage = shortage ? `is ${shortage.percent} % full. ${describeLargest(shortage)}` : 'has enough free space.'
    terminal.write(paragraph(`The state partition ${usage}`))
  }
  await show()
  terminal.write(paragraph('This deletes support bundles, a staged update and older logs. The audit log is kept.'))
  if (!(await confirms(terminal, 'Type "delete" to continue: ', 'delete'))) return
  await state.freeUp()
  await show()
  // Only now can the service write its record.
  await note('free-up-space')
}

export async function startWithoutFiles(terminal: Terminal, ports: RepairPorts): Promise<'idle' | undefined> {
  const names = ports.state.blockingFiles()
  if (names.length === 0) return void terminal.write('No damaged file was found. See the logs.\n')
  const effects = [
    `The host shuts down its VMs, and reboots without ${names.join(', ')}.`,
    names.includes(STORE) &&
      'It loses its users, networks, pools and VM definitions, and shows a setup code. Its address and all disks are kept. Restore its settings from a backup, or attach the volumes to new VMs.',
    names.some(name => name.startsWith('cluster/')) &&
      'It runs standalone until you remove it from the cluster in the UI of another host, and add it again.',
  ]
  terminal.write(paragraph(effects.filter(Boolean).join(' ')))
  const name = ports.hostName()
  if (!(await confirms(terminal, `Type the host name, ${printable(name)}, to continue: `, name))) return
  await ports.note('discard-damaged-files')
  await ports.state.discard(names)
  await ports.reboot()
  return 'idle'
}
