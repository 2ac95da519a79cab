import { isIP } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { type Command, Option } from 'commander'
import type { Vm } from '../../../mgmt/api-types.ts'
import { failure } from '../../client/errors.ts'
import { wholeNumber } from '../options.ts'
import { Session, segment } from '../session.ts'
import { status } from '../terminal.ts'

interface Options {
  wait?: true
  timeout: number
  all?: true
  ipv4?: true
  ipv6?: true
}

async function addressesOf({ client }: Session, name: string, options: Options): Promise<string[]> {
  const deadline = Date.now() + (options.wait ? 1000 * options.timeout : 0)
  const family = options.ipv4 ? 4 : options.ipv6 ? 6 : undefined
  for (;;) {
    const { state } = await client.get<Vm>(`/vms/${segment(name)}`)
    // A task may be about to start it.
    if (state.power === 'off' && state.taskId === null)
      throw failure('illegal_state', `${name} is off. Start it first.`)
    const found = state.addresses.filter(address => family === undefined || isIP(address) === family)
    if (found.length > 0) return found
    if (Date.now() >= deadline) {
      const hint = options.wait ? 'In a bridged network, it needs the guest agent.' : 'Add --wait to wait for one.'
      throw new Error(`${name} has not reported an ${family ? `IPv${family}` : 'IP'} address. ${hint}`)
    }
    status(`Waiting for an address of ${name}`)
    await pause(1_000)
  }
}

export function ipCommand(command: Command): void {
  command
    .argument('<vm>')
    .option('-w, --wait', 'wait until the VM has an address')
    .addOption(
      new Option('--timeout <seconds>', 'how long to wait').argParser(wholeNumber).default(300).implies({ wait: true }),
    )
    .option('-a, --all', 'print all addresses instead of the first')
    .option('-4, --ipv4', 'only IPv4')
    .addOption(new Option('-6, --ipv6', 'only IPv6').conflicts('ipv4'))
    .action(async (name: string, options: Options) => {
      const session = new Session(command)
      session.show((await addressesOf(session, name, options)).slice(0, options.all ? undefined : 1))
    })
}
