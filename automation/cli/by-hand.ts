import type { Command } from 'commander'
import type { CommandSpec } from '../commands/derive.ts'

/** Modules are initialised only for the command that needs them. */
type Lazy<T> = () => Promise<T>

/** The commands that have no operation of their own, by name. */
export const BY_HAND: Record<string, Lazy<(command: Command) => void>> = {
  login: async () => (await import('./login.ts')).loginCommand,
  logout: async () => (await import('./login.ts')).logoutCommand,
  'context list': async () => (await import('./login.ts')).listContextsCommand,
  'context use': async () => (await import('./login.ts')).useContextCommand,
  completion: async () => (await import('./completion.ts')).completionCommand,
  api: async () => (await import('./api.ts')).apiCommand,
  check: async () => (await import('./check/command.ts')).checkCommand,
  events: async () => (await import('./events.ts')).eventsCommand,
  'task watch': async () => (await import('./events.ts')).watchCommand,
  'image upload': async () => (await import('./image-upload.ts')).uploadCommand,
  'backup file list': async () => (await import('./backup-file.ts')).listFilesCommand,
  'backup file download': async () => (await import('./backup-file.ts')).downloadFileCommand,
  'vm console': async () => (await import('./console/command.ts')).consoleCommand,
  'vm exec': async () => (await import('./vm/exec.ts')).execCommand,
  'vm ip': async () => (await import('./vm/ip.ts')).ipCommand,
  'vm disk list': async () => (await import('./vm/devices.ts')).listDisksCommand,
  'vm nic list': async () => (await import('./vm/devices.ts')).listNicsCommand,
  'vm tag add': async () => (await import('./vm/tags.ts')).addTagsCommand,
  'vm tag remove': async () => (await import('./vm/tags.ts')).removeTagsCommand,
}

/** The derived commands that have more arguments or options than their operation, by operation. */
export const EXTENDED: Record<string, Lazy<(command: Command, spec: CommandSpec) => void>> = {
  getVmwareAssessment: async () => (await import('./vmware-assess.ts')).assessCommand,
  checkImportWaveCutover: async () => (await import('./wave-check.ts')).checkWaveCommand,
  checkImportWaveReturn: async () => (await import('./wave-check.ts')).checkWaveCommand,
  cutOverImportWave: async () => (await import('./wave-check.ts')).withCheck('check-cutover'),
  returnImportWave: async () => (await import('./wave-check.ts')).withCheck('check-return'),
  deleteSite: async () => (await import('./site-removal.ts')).removeSiteCommand,
  restoreBackup: async () => (await import('./backup-restore.ts')).restoreCommand,
  createVm: async () => (await import('./vm/create.ts')).createVmCommand,
  deleteVm: async () => (await import('./vm/delete.ts')).deleteVmCommand,
  migrateVm: async () => (await import('./vm/migrate.ts')).migrateCommand,
  importVm: async () => (await import('./vm/import.ts')).importVmCommand,
  previewVmImport: async () => (await import('./vm/import.ts')).previewImportCommand,
  updateVmDisk: async () => (await import('./vm/devices.ts')).editDiskCommand,
}
