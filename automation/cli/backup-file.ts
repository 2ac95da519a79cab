import type { Command } from 'commander'
import type { Backup, BackupFileSystem, FileRestore } from '../../mgmt/api-types.ts'
import { failure, hasCode } from '../client/errors.ts'
import { UsageError, type Values } from '../commands/values.ts'
import { download } from './files.ts'
import { COLUMNS_OPTION } from './options.ts'
import { Session } from './session.ts'
import { say } from './terminal.ts'

/** The newest one of a VM, which may have been deleted, unless `--backup` names another. */
async function backupOf({ client, options }: Session, vm: string): Promise<Backup> {
  const all = await client.list<Backup>('/backups', { query: { vmId: vm } }).catch(async error => {
    if (!hasCode(error, 'invalid_request') || error.details.ids) throw error
    const named = (await client.list<Backup>('/backups')).filter(each => each.vmName.toLowerCase() === vm.toLowerCase())
    const ids = [...new Set(named.map(({ vmId }) => vmId))]
    if (ids.length > 1) throw new UsageError(`Several VMs were named "${vm}". Use one of their ids: ${ids.join(', ')}.`)
    return named
  })
  const backup = all.find(({ id }) => (options.backup ?? id) === id)
  if (backup) return backup
  throw failure('not_found', `${vm} has no backup${options.backup ? ` ${options.backup}` : ''}. See "lqx backup list".`)
}

const titleOf = ({ id, label, name }: BackupFileSystem) => `${id} (${label || name})`

/** The only file system that has `path`. */
async function fileSystemWith({ client, options }: Session, restore: FileRestore, path: string): Promise<string> {
  const { id, fileSystems } = restore
  const chosen = options.fileSystem
  const having: BackupFileSystem[] = []
  for (const each of fileSystems) {
    if (chosen === undefined ? each.problem : ![each.id, each.name, each.label].includes(String(chosen))) continue
    const query = { fileSystem: each.id, path, limit: 1 }
    const error = await client.get(`/file-restores/${id}/files`, { query }).then(
      () => undefined,
      cause => cause,
    )
    // A file is refused as not being a folder.
    if (error === undefined || hasCode(error, 'invalid_request')) having.push(each)
    else if (!hasCode(error, 'not_found')) throw error
  }
  const [only, another] = having
  if (another) throw new UsageError(`Choose one of these with --file-system: ${having.map(titleOf).join(', ')}.`)
  if (only) return only.id
  const all = fileSystems.map(titleOf).join(', ') || 'none'
  throw failure('not_found', `The backup has no ${path}. A path begins at the top of one of its file systems: ${all}.`)
}

type Use = (session: Session, restore: string, query: Values) => Promise<void>

/** Opens the backup, finds the file system, and closes the backup again. */
const fileCommand = (command: Command, use: Use) =>
  command
    .option('--backup <id>', 'use this backup instead of the newest')
    .option('--file-system <id>', 'needed if several have the path; also by its label')
    .option('--keep-open', 'leave the backup open, so that the next command need not wait for it')
    .action(async (vm: string, path: string) => {
      const session = new Session(command)
      const { client, options } = session
      const { id, backupTargetId, vmName, time } = await backupOf(session, vm)
      say(`Opening the backup of ${vmName} from ${time}`)
      const browse = `/backup-targets/${backupTargetId}/backups/${id}/actions/browse`
      const restore = `/file-restores/${(await client.change<{ resourceId: string }>('POST', browse)).resourceId}`
      try {
        await use(session, restore, {
          fileSystem: await fileSystemWith(session, await client.get(restore), path),
          path,
        })
      } finally {
        // The host closes it anyway once it is idle.
        if (!options.keepOpen) await client.request('DELETE', restore).catch(() => {})
      }
    })

export function listFilesCommand(command: Command): void {
  command
    .description('List a folder in the backup of a VM')
    .argument('<vm>')
    .argument('[path]', '', '/')
    .option(...COLUMNS_OPTION)
  fileCommand(command, async (session, restore, query) =>
    session.show(await session.client.list(`${restore}/files`, { query }), 'name,type,sizeBytes,modifiedAt'),
  )
}

export function downloadFileCommand(command: Command): void {
  command
    .description('Download a file, or a folder as an archive, from the backup of a VM')
    .argument('<vm>')
    .argument('<path>')
    .option('-o, --output <file>', 'write to a file instead of standard output')
    .option('--format <format>', 'for a folder: zip or tar')
  fileCommand(command, async ({ client, options }, restore, query) => {
    const response = await client.stream('GET', `${restore}/content`, { query: { ...query, format: options.format } })
    await download(response, options.output as string | undefined)
  })
}
