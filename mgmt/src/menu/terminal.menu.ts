import type { Terminal } from '../../../installer/dialogue/terminal.ts'
import type { ConsoleAction } from './console.schema.ts'

export interface TerminalMenuPorts {
  note(action: ConsoleAction): Promise<void>
  webTerminal: { isEnabled(): Promise<boolean>; set(enabled: boolean): Promise<void> }
}

/** Enables or disables the root shell in the web UI. The API cannot do that. */
export async function switchWebTerminal(
  terminal: Terminal,
  { note, webTerminal }: TerminalMenuPorts,
): Promise<undefined> {
  const isEnabled = await webTerminal.isEnabled()
  const word = isEnabled ? 'disable' : 'enable'
  terminal.write(
    isEnabled
      ? '\nThe terminal is enabled. Disabling it also closes those that are open.\n'
      : '\nEvery administrator can then open a root shell on this host, and so read the keys of its cluster.\n',
  )
  if ((await terminal.line(`Type "${word}" to continue: `)).trim() !== word) return
  // A host that cannot write its audit log can still disable it, but not enable it.
  if (!isEnabled) await note('enable-terminal')
  await webTerminal.set(!isEnabled)
  terminal.write(`The terminal is now ${word}d.\n`)
  if (isEnabled) await note('disable-terminal')
}
