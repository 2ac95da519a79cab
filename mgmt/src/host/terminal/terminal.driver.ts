import type { Shell } from '../../system/systemd/root-shell.ts'

/** The root shell of this host, and the mark that the console menu sets for it. */
export interface TerminalDriver {
  isEnabled(): boolean
  openShell(): Shell
}
