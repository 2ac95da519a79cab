import { Readable } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Backup } from '../catalog/backup.schema.ts'
import type { ArchiveFormat, BackupFile, FileRestore, Place } from './file.schema.ts'
import { bytesOfPath, namesIn, pathOf, shownName } from './names.rules.ts'
import type { Reader } from './reader.driver.ts'
import type { Entry } from './reader.parse.ts'
import type { Sessions } from './sessions.ts'

const { compare } = new Intl.Collator('en', { numeric: true })
const foldersFirst = (a: BackupFile, b: BackupFile) =>
  Number(b.type === 'folder') - Number(a.type === 'folder') || compare(a.name, b.name)

const fileOf = (parent: readonly Buffer[], { name, type, sizeBytes, modifiedAt, linkTarget }: Entry): BackupFile => ({
  name: shownName(name),
  path: pathOf([...parent, name]),
  type,
  sizeBytes: type === 'file' ? sizeBytes : null,
  modifiedAt,
  linkTarget: type === 'link' ? shownName(linkTarget) : null,
})

/** The length is promised in a header, and the reader is not trusted to keep it. */
async function* exactly(sizeBytes: number, pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let left = sizeBytes
  for await (const piece of pieces) {
    left -= piece.length
    if (left < 0) break
    yield piece
  }
  if (left !== 0) throw new ApiError('unavailable', 'The file does not have the size that its file system states.')
}

/** Waits for the first piece, so that an early failure is a response rather than a broken download. */
async function started(pieces: AsyncGenerator<Buffer>): Promise<Readable> {
  const first = await pieces.next()
  const stream = Readable.from(pieces, { objectMode: false })
  if (!first.done) stream.push(first.value)
  return stream
}

export type FileService = ReturnType<typeof createFileService>

/** Single files and folders of backups. */
export function createFileService(hostId: string, sessions: Sessions) {
  /** The folder that was listed last, for its further pages. */
  const listed = new WeakMap<Reader, { key: string; files: BackupFile[]; truncated: boolean }>()

  const reach = (id: string, { fileSystem, path }: Place) => {
    const session = sessions.require(id)
    const { reader } = session
    if (reader === undefined)
      throw new ApiError('illegal_state', 'The backup is still being opened. Wait for its task.')
    session.idle?.refresh()
    const found = reader.fileSystems.find(each => each.id === fileSystem)
    if (found === undefined) throw new ApiError('not_found', `The backup has no file system with the id ${fileSystem}.`)
    if (found.problem !== null)
      throw new ApiError('illegal_state', `${found.name} cannot be read. ${found.problem} Restore the disk instead.`)
    const names = namesIn(path)
    return { session, reader, names, bytes: bytesOfPath(names) }
  }

  return {
    async open(backup: Backup, by: Requestor) {
      const { id, opening } = sessions.open(backup, by)
      return { id, task: await opening }
    },

    ids: sessions.ids,

    get(id: string): FileRestore {
      const { backup, reader } = sessions.require(id)
      const { id: backupId, backupTargetId, vmName } = backup
      const status = reader === undefined ? 'opening' : 'ready'
      return { id, hostId, backupTargetId, backupId, vmName, status, fileSystems: reader?.fileSystems ?? [] }
    },

    async list(id: string, { search, ...place }: Place & { search: string }) {
      const { reader, names, bytes } = reach(id, place)
      const key = place.fileSystem + pathOf(names)
      let folder = listed.get(reader)
      if (folder?.key !== key) {
        if ((await reader.stat(place.fileSystem, bytes)).type !== 'folder')
          throw new ApiError('invalid_request', 'This path is not a folder.')
        const { entries, truncated } = await reader.list(place.fileSystem, bytes)
        folder = { key, truncated, files: entries.map(entry => fileOf(names, entry)).sort(foldersFirst) }
        listed.set(reader, folder)
      }
      const wanted = search.trim().toLowerCase()
      return {
        files: folder.files.filter(({ name }) => name.toLowerCase().includes(wanted)),
        truncated: folder.truncated,
      }
    },

    /** The size of an archive is not known in advance. */
    async download(id: string, { format, ...place }: Place & { format: ArchiveFormat }) {
      const { session, reader, names, bytes } = reach(id, place)
      const { type, sizeBytes } = await reader.stat(place.fileSystem, bytes)
      const name = shownName(names.at(-1) ?? Buffer.from(`${session.backup.vmName}-${place.fileSystem}`))
      const read = (as: 'file' | ArchiveFormat) => sessions.download(session, reader.read(place.fileSystem, bytes, as))
      if (type === 'file') return { name, sizeBytes, content: await started(exactly(sizeBytes, read('file'))) }
      if (type === 'folder') return { name: `${name}.${format}`, content: await started(read(format)) }
      throw new ApiError('invalid_request', 'Links and special files are only included in the archive of their folder.')
    },

    close: (id: string) => sessions.close(sessions.require(id)),
  }
}
