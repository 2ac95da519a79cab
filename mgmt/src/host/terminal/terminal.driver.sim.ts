import { PassThrough } from 'node:stream'
import type { TerminalDriver } from './terminal.driver.ts'

/** The simulator must not give out a shell on the developer's computer. */
export const openSimulatedShell: TerminalDriver['openShell'] = () => {
  const stream = new PassThrough()
  stream.write('This host is simulated: its terminal only repeats what you type.\r\n')
  return { stream, resize: async () => {} }
}
