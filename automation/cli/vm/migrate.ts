import type { Command } from 'commander'
import type { Client } from '../../client/client.ts'
import { failure, hasCode } from '../../client/errors.ts'
import type { CommandSpec } from '../../commands/derive.ts'
import { UsageError } from '../../commands/values.ts'
import { derive } from '../derived.ts'
import { segment } from '../session.ts'

async function exists(client: Client, collection: string, name: string): Promise<boolean> {
  try {
    await client.get(`/${collection}/${segment(name)}`)
    return true
  } catch (error) {
    if (hasCode(error, 'not_found')) return false
    throw error
  }
}

/** Whether the last of several names is the target host, or one more VM. */
async function isHost(client: Client, name: string): Promise<boolean> {
  const [host, vm] = [await exists(client, 'hosts', name), await exists(client, 'vms', name)]
  if (host && vm) throw new UsageError(`${name} is both a host and a VM. Use --host ${name}, or the id of the VM.`)
  if (!host && !vm) throw failure('not_found', `There is no host or VM named "${name}".`)
  return host
}

/** The derived command, which also takes the host as an argument. */
export function migrateCommand(command: Command, spec: CommandSpec): void {
  derive(command.usage('[options] <vm...> [host]'), spec, {
    async select({ client }, names, body) {
      const vms = [...names]
      if (vms.length > 1 && body.hostId === undefined && (await isHost(client, vms.at(-1) ?? '')))
        body.hostId = vms.pop()
      // A mistyped name must be found before the first VM leaves its host.
      for (const name of vms) await client.get(`/vms/${segment(name)}`)
      return vms
    },
  })
}
