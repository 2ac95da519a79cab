import { backupUsbStage } from './stages/backup-usb.ts'
import { onSavedHost } from './suite.ts'

onSavedHost({ title: 'a host with backups', name: 'backups-usb', stages: [backupUsbStage] })
