import { type Command, InvalidArgumentError, Option } from 'commander'
import type { Vm } from '../../../mgmt/api-types.ts'
import { wholeNumber } from '../options.ts'
import { Session, segment } from '../session.ts'
import { listenForViewers, openViewer } from './graphical.ts'
import { attachTerminal } from './serial.ts'

interface Options {
  graphical?: true
  viewer?: string
  listen?: number
}

function portNumber(text: string): number {
  const port = wholeNumber(text)
  if (port > 65_535) throw new InvalidArgumentError('Specify a port up to 65535.')
  return port
}

export function consoleCommand(command: Command): void {
  const listenOption = new Option('--listen <port>', 'wait for a VNC client on this local port; 0 picks a free one')
  command
    .argument('<vm>')
    .option('-g, --graphical', 'show the screen in remote-viewer or another VNC client')
    .option('--viewer <program>', 'the VNC client to start')
    .addOption(listenOption.argParser(portNumber).conflicts('viewer'))
    .action(async (name: string, { graphical, viewer, listen }: Options) => {
      const { client } = new Session(command)
      const vm = await client.get<Vm>(`/vms/${segment(name)}`)
      if (listen !== undefined) await listenForViewers(client, vm, listen)
      else if (graphical || viewer) await openViewer(client, vm, viewer || process.env.LQX_VIEWER)
      else await attachTerminal(client, vm)
    })
}
