import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { HostChoice, IdParams, ListQuery, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { paginate } from '../../core/api/page.ts'
import { BACKUP_PATH, refOf } from '../catalog/backup.routes.ts'
import { BackupParams } from '../catalog/backup.schema.ts'
import type { BackupService } from '../catalog/backup.service.ts'
import { nearTarget, requestorOf, tags } from '../targets/target.routes.ts'
import type { TargetService } from '../targets/target.service.ts'
import { BackupContentQuery, BackupFileList, BackupFileQuery, FileRestore, FileRestoreList } from './file.schema.ts'
import type { FileService } from './file.service.ts'
import { attachment } from './names.rules.ts'

const PATH = '/file-restores/:id'
/** Not `backups:read`, which every role has: these are all files of a guest. */
const permission = 'backups:write'

export function fileRoutes(files: FileService, backups: BackupService, targets: TargetService): Routes {
  return api => {
    api.post(
      `${BACKUP_PATH}/actions/browse`,
      {
        schema: {
          operationId: 'browseBackup',
          tags,
          summary: 'Open a backup as a file restore, which ends after ten idle minutes',
          params: BackupParams,
          querystring: HostChoice,
          response: { 202: TaskAccepted },
        },
        config: { permission, audit: 'backup.browse', ...nearTarget(targets), servedBy: 'chosen' },
      },
      async (request, reply) => {
        const { id, task } = await files.open(await backups.require(refOf(request.params)), requestorOf(request))
        return accepted(reply, task, id)
      },
    )

    api.get(
      '/file-restores',
      {
        schema: {
          operationId: 'listFileRestores',
          tags,
          summary: 'List the backups that are open on a host',
          querystring: ListQuery.extend(HostChoice.shape),
          response: { 200: FileRestoreList },
        },
        config: { permission, servedBy: 'chosen' },
      },
      async ({ query }) => paginate(files.ids().map(files.get), query, ({ id }) => id),
    )

    api.get(
      PATH,
      {
        schema: {
          operationId: 'getFileRestore',
          tags,
          summary: 'Get an open backup with its file systems',
          params: IdParams,
          response: { 200: FileRestore },
        },
        config: { permission },
      },
      async ({ params }) => files.get(params.id),
    )

    api.get(
      `${PATH}/files`,
      {
        schema: {
          operationId: 'listBackupFiles',
          tags,
          summary: 'List a folder of an open backup, folders first',
          params: IdParams,
          querystring: BackupFileQuery,
          response: { 200: BackupFileList },
        },
        config: { permission },
      },
      async ({ params, query }) => {
        const { files: found, truncated } = await files.list(params.id, query)
        // A backup never changes, so positions are stable. Names can be too long for a token.
        const page = paginate([...found.entries()], query, ([at]) => String(at).padStart(6, '0'))
        return { ...page, items: page.items.map(([, file]) => file), truncated }
      },
    )

    api.get(
      `${PATH}/content`,
      {
        // A HEAD request would read the whole file needlessly.
        exposeHeadRoute: false,
        schema: {
          operationId: 'downloadBackupFile',
          tags,
          summary: 'Download a file of an open backup, or a folder as an archive',
          params: IdParams,
          querystring: BackupContentQuery,
          produces: ['application/octet-stream'],
        },
        config: { permission, audit: 'backup.download-file' },
      },
      async ({ params, query }, reply) => {
        const { name, sizeBytes, content } = await files.download(params.id, query)
        if (sizeBytes !== undefined) reply.header('content-length', String(sizeBytes))
        return reply.type('application/octet-stream').header('content-disposition', attachment(name)).send(content)
      },
    )

    api.delete(
      PATH,
      {
        schema: {
          operationId: 'closeFileRestore',
          tags,
          summary: 'Close an open backup; running downloads finish first',
          params: IdParams,
          response: { 204: z.null() },
        },
        config: { permission, audit: 'backup.close' },
      },
      async ({ params }, reply) => {
        await files.close(params.id)
        return reply.code(204).send(null)
      },
    )
  }
}
