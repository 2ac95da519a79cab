import { backupUsbStage } from './stages/backup-usb.ts'
import { onSlowedHost } from './suite.ts'

onSlowedHost({ title: 'a host with backups', name: 'backups-usb', stages: [backupUsbStage] })
