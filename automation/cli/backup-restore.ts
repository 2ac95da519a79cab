import type { Command } from 'commander'
import type { VmRestorePreview } from '../../mgmt/api-types.ts'
import { hasCode } from '../client/errors.ts'
import type { CommandSpec } from '../commands/derive.ts'
import { derive } from './derived.ts'
import { segment } from './session.ts'
import { say } from './terminal.ts'

/** The dry run accepts all that a restore can lose, so that only the restore itself asks about that. */
const DRY_RUN = { query: { dryRun: true }, acceptLoss: 'backup,filter,encryption,failover,replica,data' }

/** Lists what will differ before the command asks for confirmation. */
export const restoreCommand = (command: Command, spec: CommandSpec) =>
  derive(command, spec, {
    async preview({ client, options }, body) {
      const [target = '', ...backups] = options.dryRun ? [] : command.processedArgs.flat()
      for (const backup of backups) {
        const path = `/backup-targets/${segment(target)}/backups/${segment(backup)}/actions/restore`
        const found = await client.request<VmRestorePreview>('POST', path, { ...DRY_RUN, body }).catch(error => {
          // An older host has no dry run of a restore.
          if (!hasCode(error, 'invalid_request') || !error.message.includes('dryRun')) throw error
        })
        for (const line of found?.body.differences ?? []) say(line)
      }
    },
  })
