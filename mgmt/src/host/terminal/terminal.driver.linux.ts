import { join } from 'node:path'
import { readTextNow } from '../../system/files/files.ts'
import { openRootShell } from '../../system/systemd/root-shell.ts'
import type { TerminalDriver } from './terminal.driver.ts'
import { ENABLED_MARK } from './terminal.rules.ts'

export const linuxTerminal = (stateDir: string): TerminalDriver => ({
  isEnabled: () => readTextNow(join(stateDir, ENABLED_MARK)) !== undefined,
  openShell: openRootShell,
})
