import type { Command } from 'commander'
import type { WaveCheck } from '../../mgmt/api-types.ts'
import type { CommandSpec } from '../commands/derive.ts'
import { derive } from './derived.ts'
import { printable, table } from './format.ts'
import { segment } from './session.ts'
import { print, say } from './terminal.ts'

/** The response waits for VMware to be asked about each VM. */
const CHECK_MS = 15 * 60_000

function linesOf({ vms }: WaveCheck): string[] {
  const rows = vms.map(vm => ({
    ...vm,
    starts: vm.willStart ? 'yes' : 'no',
    check: vm.obstacles.length > 0 ? 'refused' : 'passed',
  }))
  const remarks = vms.flatMap(({ name, obstacles, warnings }) => [
    ...obstacles.map(text => `${name} is refused: ${text}`),
    ...warnings.map(text => `${name}: ${text}`),
  ])
  return [
    ...table(rows, ['name', 'check', 'method', 'starts', 'downtime'], true).split('\n'),
    ...remarks.map(printable),
  ]
}

export function checkWaveCommand(command: Command, spec: CommandSpec): void {
  derive(command, spec, {
    async perform(session, { path, body }) {
      const { body: check } = await session.client.request<WaveCheck>('POST', path, { body, silenceMs: CHECK_MS })
      if (session.options.json) session.show(check)
      else print(linesOf(check).join('\n'))
      if (check.vms.some(({ obstacles }) => obstacles.length > 0)) throw new Error('The check has found obstacles.')
    },
  })
}

/** Shows the check before the command asks for confirmation. */
export const withCheck = (verb: string) => (command: Command, spec: CommandSpec) =>
  derive(command, spec, {
    async refine({ client, options }, body) {
      if (options.yes) return
      for (const wave of command.processedArgs.flat()) {
        const path = `/import-waves/${segment(wave)}/actions/${verb}`
        const check = await client.request<WaveCheck>('POST', path, { body, silenceMs: CHECK_MS })
        for (const line of linesOf(check.body)) say(line)
      }
    },
  })
