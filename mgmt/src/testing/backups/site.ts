import { mkdir, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { Backup } from '../../backups/catalog/backup.schema.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { apiClient } from '../api-client.ts'
import { type TestAppOptions, testApp } from '../app.ts'

export const PASSPHRASE = 'a passphrase for the tests'
const location = { type: 's3', endpoint: 's3.example', bucket: 'vault', accessKeyId: 'id', secretAccessKey: 'key' }

/** A simulated installation with the target `vault`. With the `storage` of another one, they share its repository. */
export async function backupSite(host: string, storage?: string, options: TestAppOptions = {}) {
  const t = await testApp({ ...options, host })
  await t.logIn()
  const ownStorage = join(t.deps.config.stateDir, 'simulated-backups')
  await (storage === undefined ? mkdir(ownStorage) : symlink(storage, ownStorage))

  const send = async (method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE', path: string, body?: object) => {
    const headers = { ...(await t.token('administrator')), 'if-match': '*' }
    const response = await t.send(method, `/api/v1${path}`, headers, body)
    return response.body && response.json()
  }
  const run = async (path: string, body?: object): Promise<Task> => {
    const response = await send('POST', path, body)
    expect(response.message).toBeUndefined()
    return await t.deps.core.tasks.wait(response.taskId)
  }
  /** Returns the log of the task. */
  const done = async (path: string, body?: object) => {
    const { error, log } = await run(path, body)
    expect(error).toBeNull()
    return log.map(({ message }) => message).join('\n')
  }
  await done('/backup-targets', { name: 'vault', location, passphrase: PASSPHRASE, existing: storage !== undefined })
  const { service } = t.deps.features.backups
  return {
    ...t,
    /** With responses as they are. */
    api: apiClient(t, await t.token('administrator')),
    storage: ownStorage,
    service,
    send,
    run,
    done,
    /** Newest first, and including what other installations have just written. */
    async backups(): Promise<Backup[]> {
      await done('/backup-targets/vault/actions/rescan')
      return (await send('GET', '/backups?backupTargetId=vault')).items
    },
    alertTitles: async () => (await service.problems()).map(({ title }) => title),
  }
}
export type BackupSite = Awaited<ReturnType<typeof backupSite>>

export const actionOn = (backup: Pick<Backup, 'id'> | undefined, verb: string): string =>
  `/backup-targets/vault/backups/${backup?.id}/actions/${verb}`
