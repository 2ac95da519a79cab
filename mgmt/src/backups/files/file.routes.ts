import { HostChoice, IdParams, ListQuery } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { paginate } from '../../core/api/page.ts'
import { BACKUP_PATH, refOf } from '../catalog/backup.routes.ts'
import { BackupParams } from '../catalog/backup.schema.ts'
import type { BackupService } from '../catalog/backup.service.ts'
import { nearTarget } from '../targets/target.routes.ts'
import type { TargetService } from '../targets/target.service.ts'
import { BackupContentQuery, BackupFileList, BackupFileQuery, FileRestore, FileRestoreList } from './file.schema.ts'
import type { FileService } from './file.service.ts'
import { attachment } from './names.rules.ts'

const PATH = '/file-restores/:id'
/** Not `backups:read`, which every role has: these are all files of a guest. */
const permission = 'backups:write'

export function fileRoutes(files: FileService, backups: BackupService, targets: TargetService): Routes {
  return api => {
    const { route, task } = operationsOf(api, 'backups')

    task(`POST ${BACKUP_PATH}/actions/browse`, {
      operationId: 'browseBackup',
      summary: 'Open a backup as a file restore, which ends after ten idle minutes',
      params: BackupParams,
      query: HostChoice,
      permission,
      ...nearTarget(targets),
      sites: 'open',
      audit: 'backup.browse',
      servedBy: 'chosen',
      run: async ({ params, by }) => {
        const { id, task } = await files.open(await backups.require(refOf(params)), by)
        return { task, resourceId: id }
      },
    })

    route('GET /file-restores', {
      operationId: 'listFileRestores',
      summary: 'List the backups that are open on a host',
      query: ListQuery.extend(HostChoice.shape),
      response: FileRestoreList,
      permission,
      sites: 'open',
      servedBy: 'chosen',
      run: ({ query }) => paginate(files.ids().map(files.get), query, ({ id }) => id),
    })

    route(`GET ${PATH}`, {
      operationId: 'getFileRestore',
      summary: 'Get an open backup with its file systems',
      params: IdParams,
      response: FileRestore,
      permission,
      sites: 'open',
      run: ({ id }) => files.get(id),
    })

    route(`GET ${PATH}/files`, {
      operationId: 'listBackupFiles',
      summary: 'List a folder of an open backup, folders first',
      params: IdParams,
      query: BackupFileQuery,
      response: BackupFileList,
      permission,
      sites: 'open',
      run: async ({ id, query }) => {
        const { files: found, truncated } = await files.list(id, query)
        // A backup never changes, so positions are stable. Names can be too long for a token.
        const page = paginate([...found.entries()], query, ([at]) => String(at).padStart(6, '0'))
        return { ...page, items: page.items.map(([, file]) => file), truncated }
      },
    })

    route(`GET ${PATH}/content`, {
      operationId: 'downloadBackupFile',
      summary: 'Download a file of an open backup, or a folder as an archive',
      params: IdParams,
      query: BackupContentQuery,
      produces: ['application/octet-stream'],
      sets: ['Content-Disposition'],
      permission,
      sites: 'open',
      audit: 'backup.download-file',
      // A HEAD request would read the whole file needlessly.
      exposeHeadRoute: false,
      run: async ({ id, query, reply }) => {
        const { name, sizeBytes, content } = await files.download(id, query)
        if (sizeBytes !== undefined) reply.header('content-length', String(sizeBytes))
        return reply.type('application/octet-stream').header('content-disposition', attachment(name)).send(content)
      },
    })

    route(`DELETE ${PATH}`, {
      operationId: 'closeFileRestore',
      summary: 'Close an open backup; running downloads finish first',
      params: IdParams,
      permission,
      sites: 'open',
      audit: 'backup.close',
      run: ({ id }) => files.close(id),
    })
  }
}
