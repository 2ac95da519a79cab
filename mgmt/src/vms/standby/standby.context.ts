import type { Ports } from '../../feature.ts'
import type { BackupContext } from '../backup/backup.context.ts'

export interface StandbyContext extends BackupContext {
  readonly ports: Pick<Ports, 'replicas' | 'placement' | 'sites'>
}
