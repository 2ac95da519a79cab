import { z } from 'zod'
import { Id, ListQuery, listOf, Timestamp } from '../../core/api/common.schema.ts'

const FileSystemId = z.string().regex(/^(vd[a-z]{1,2}\d{0,3}|dm-\d{1,4})$/, 'use the id of one of its file systems')

export const BackupFileSystem = z.strictObject({
  id: FileSystemId,
  name: z.string().meta({ description: 'its disk and partition, or its logical volume' }),
  type: z.string().meta({ description: 'such as ext4, xfs, vfat or ntfs' }),
  label: z.string(),
  sizeBytes: z.number(),
  problem: z.string().nullable().meta({ description: 'why its files cannot be read' }),
})
export type BackupFileSystem = z.infer<typeof BackupFileSystem>

/** A backup that is open for browsing. */
export const FileRestore = z.strictObject({
  id: Id,
  hostId: Id,
  backupTargetId: Id,
  backupId: z.string(),
  vmName: z.string(),
  status: z.enum(['opening', 'ready']),
  fileSystems: z.array(BackupFileSystem),
})
export const FileRestoreList = listOf(FileRestore)
export type FileRestore = z.infer<typeof FileRestore>

export const BackupFile = z.strictObject({
  name: z.string().meta({ description: 'for display: control characters and invalid UTF-8 are replaced' }),
  path: z.string().meta({ description: 'for requests: such bytes are written as %XX' }),
  type: z.enum(['folder', 'file', 'link', 'special']),
  sizeBytes: z.number().nullable().meta({ description: 'of a file' }),
  modifiedAt: Timestamp.nullable(),
  linkTarget: z.string().nullable(),
})
export type BackupFile = z.infer<typeof BackupFile>

export const BackupFileList = listOf(BackupFile).extend({
  truncated: z.boolean().meta({ description: 'the folder has more entries than can be listed' }),
})

const place = {
  fileSystem: FileSystemId,
  path: z
    .string()
    .max(12_288)
    .default('/')
    .meta({ description: 'from the top of the file system, such as /etc/hosts' }),
}
export type Place = { fileSystem: string; path: string }

export const BackupFileQuery = ListQuery.extend({
  ...place,
  search: z.string().max(255).default('').meta({ description: 'part of the name; case is ignored' }),
})

const ArchiveFormat = z.enum(['zip', 'tar'])
export type ArchiveFormat = z.infer<typeof ArchiveFormat>

export const BackupContentQuery = z.strictObject({
  ...place,
  format: ArchiveFormat.default('zip').meta({ description: 'for a folder; tar keeps owners and extended attributes' }),
})
