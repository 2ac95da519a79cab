import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { BackupContext } from '../backup.context.ts'
import type { Backup } from '../catalog/backup.schema.ts'
import type { Reader, ReaderDriver } from './reader.driver.ts'

const MAX_SESSIONS = 3
/** An open backup takes memory, and delays the maintenance of its target. */
const IDLE_MS = 10 * 60_000

export interface Session {
  readonly id: string
  readonly backup: Backup
  readonly user: string
  readonly opening: Promise<Task>
  reader?: Reader
  idle?: NodeJS.Timeout
  downloads: number
  /** A closed session ends with its last download. */
  isClosed: boolean
}

/** An export is named like the AppArmor profile of the VM that may open it. */
const exportOf = (id: string) => `libvirt-${id}`

export type Sessions = ReturnType<typeof createSessions>

/** The backups that are open on this host. Nothing about them is stored: they end with the service. */
export function createSessions(context: BackupContext, driver: ReaderDriver) {
  const { core, store, engine, repositories, ports } = context
  const sessions = new Map<string, Session>()
  const workers = core.workers.group()
  const release = workers.addKeyed('backup-readers', {
    title: 'Closing backups that were opened for browsing',
    run: id => driver.close(id).finally(() => engine.stopExport(exportOf(id))),
  })

  /** Never rejects: the worker tries again. */
  const end = (id: string): Promise<void> => {
    clearTimeout(sessions.get(id)?.idle)
    sessions.delete(id)
    return release.run(id).catch(() => {})
  }

  const start = async (session: Session, task: TaskContext) => {
    const { id: backupId, backupTargetId: targetId } = session.backup
    task.log('Opening the backup')
    const vm = await ports.vmBackups.describe({ targetId, backupId }, task.signal)
    const repository = await repositories.open((await store.targets.require(targetId)).config)
    const request = { id: exportOf(session.id), backupId }
    const socket = await engine.startExport(repository, request, task)
    const disks = vm.disks.map(({ name, file, sizeBytes }) => ({ name, sizeBytes, exportName: file.slice(0, -4) }))
    const reader = await driver.open(session.id, { socket, disks }, task)
    session.reader = reader
    session.idle = setTimeout(() => void end(session.id), IDLE_MS)
    void reader.ended.then(() => void (sessions.has(session.id) && end(session.id)))
  }

  const create = (backup: Backup, user: string): Session => {
    if (sessions.size >= MAX_SESSIONS) {
      const message = `${MAX_SESSIONS} backups are open on this host. Close one, or wait until it has been idle for ${IDLE_MS / 60_000} minutes.`
      throw new ApiError('illegal_state', message)
    }
    const id = newId()
    const spec = { kind: 'backup.browse', title: `Open a backup of ${backup.vmName}`, targets: [], requestor: user }
    const opening = core.tasks.start({ ...spec, cancellable: true }, task =>
      start(session, task).catch(async error => {
        if (!task.signal.aborted) core.log.warn({ err: error }, 'a backup cannot be opened for browsing')
        await end(id)
        throw error
      }),
    )
    opening.catch(() => sessions.delete(id))
    const session: Session = { id, backup, user, opening, downloads: 0, isClosed: false }
    sessions.set(id, session)
    return session
  }

  const endIfUnused = async ({ id, isClosed, downloads }: Session) => {
    if (isClosed && downloads === 0 && sessions.has(id)) await end(id)
  }

  return {
    /** A user who has the backup open already gets that session. */
    open(backup: Backup, { name }: Requestor): Session {
      const isSame = ({ user, backup: { id, backupTargetId } }: Session) =>
        user === name && id === backup.id && backupTargetId === backup.backupTargetId
      const session = sessions.values().find(isSame) ?? create(backup, name)
      session.isClosed = false
      session.idle?.refresh()
      return session
    },

    ids: () => [...sessions.values()].flatMap(({ id, isClosed }) => (isClosed ? [] : [id])),

    require(id: string): Session {
      const session = sessions.get(id)
      if (session === undefined || session.isClosed)
        throw new ApiError('not_found', 'The backup is no longer open. Open it again.')
      return session
    },

    /** Keeps the session while `pieces` are being taken. A client that takes none is idle. */
    async *download(session: Session, pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
      session.downloads++
      try {
        for await (const piece of pieces) {
          if (sessions.has(session.id)) session.idle?.refresh()
          yield piece
        }
      } finally {
        session.downloads--
        void endIfUnused(session)
      }
    },

    async close(session: Session): Promise<void> {
      if (session.reader === undefined) {
        const { id } = await session.opening
        core.tasks.cancel(id)
        await core.tasks.wait(id)
      }
      session.isClosed = true
      await endIfUnused(session)
    },

    /** Removes what a crash has left, without delaying the start. */
    async recover(): Promise<void> {
      for (const id of await driver.opened()) if (!sessions.has(id)) void end(id)
    },

    async endAll(): Promise<void> {
      const ready = [...sessions.values()].filter(({ reader }) => reader !== undefined)
      await Promise.all(ready.map(({ id }) => end(id)))
      await workers.close()
    },
  }
}
