import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import type { PassphraseService } from './passphrase.service.ts'
import { nearTarget } from './target.routes.ts'
import { BackupPassphraseChange } from './target.schema.ts'
import type { TargetService } from './target.service.ts'

export function passphraseRoutes(passphrases: PassphraseService, targets: TargetService): Routes {
  const writes = { permission: 'backups:write', ...nearTarget(targets) } as const
  return api => {
    const { task } = operationsOf(api, 'backups')

    task('POST /backup-targets/:id/actions/change-passphrase', {
      operationId: 'changeBackupTargetPassphrase',
      summary: 'Change the passphrase of a backup target, or enter the one that another installation has set',
      body: BackupPassphraseChange,
      ...writes,
      sites: 'closed',
      audit: 'backup-target.change-passphrase',
      run: async ({ id, body, by }) => {
        const target = await targets.require(id)
        return await passphrases.change(target, body, by)
      },
    })

    task('POST /backup-targets/:id/actions/revoke-passphrase', {
      operationId: 'revokeBackupTargetPassphrase',
      summary: 'Revoke the former passphrase of a backup target',
      ...writes,
      sites: 'closed',
      audit: 'backup-target.revoke-passphrase',
      run: async ({ id, by }) => await passphrases.revoke(await targets.require(id), by),
    })
  }
}
