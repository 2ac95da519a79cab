import type { Command } from 'commander'
import type { SiteDependents } from '../../mgmt/api-types.ts'
import type { CommandSpec } from '../commands/derive.ts'
import { derive } from './derived.ts'
import { table } from './format.ts'
import { segment } from './session.ts'
import { say } from './terminal.ts'

/** Lists what depends on a site before the command asks for confirmation. */
export const removeSiteCommand = (command: Command, spec: CommandSpec) =>
  derive(command, spec, {
    async preview({ client }) {
      for (const site of command.processedArgs.flat()) {
        // The removal reports any error.
        const found = await client.get<SiteDependents>(`/sites/${segment(site)}/dependents`).catch(() => undefined)
        if (!found?.items.length) continue
        say(`These stop working until you pair with ${site} again, and continue as the former site:`)
        for (const line of table(found.items, ['kind', 'name'], true).split('\n')) say(line)
      }
    },
  })
