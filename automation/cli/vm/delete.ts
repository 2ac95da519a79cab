import type { Command } from 'commander'
import type { Vm, VmRelations } from '../../../mgmt/api-types.ts'
import { failure } from '../../client/errors.ts'
import type { CommandSpec } from '../../commands/derive.ts'
import { derive } from '../derived.ts'
import { say } from '../terminal.ts'

export function deleteVmCommand(command: Command, spec: CommandSpec): void {
  derive(command.option('-f, --force', 'stop the VM first if it is running'), spec, {
    async prepare({ client, options }, path) {
      if (!options.force) return
      const { name, config, state } = await client.get<Vm>(path)
      // The host will refuse to delete a protected VM, which therefore keeps running.
      if (config.protected || !['running', 'paused', 'shutting-down'].includes(state.power)) return
      const { linkedClones } = await client.get<VmRelations>(`${path}/relations`)
      const names = linkedClones.map(clone => clone.name).join(', ')
      if (names && options['delete-volumes'] !== false)
        throw failure('in_use', `Linked clones depend on the disks of ${name}: ${names}. Delete them first.`)
      await client.change('POST', `${path}/actions/stop`)
      say(`Stopped ${name}.`)
    },
  })
}
