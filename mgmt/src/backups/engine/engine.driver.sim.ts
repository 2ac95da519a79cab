import { hash, randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { listNames, makeDirectory, readText, remove, replaceFile } from '../../system/files/files.ts'
import type { BackupEngine, Operation, Repository, StoredBackup } from './engine.driver.ts'
import { exportProblemsIn } from './export-problems.rules.ts'
import { failure } from './failure.rules.ts'
import { isTracked } from './source.rules.ts'

const CAPACITY_BYTES = 16 * 1024 ** 4
const STEPS = 4
const AT_ONCE = 100

interface SimBackup {
  backup: StoredBackup
  /** In base64. */
  files: Record<string, string>
}

const addressOf = ({ location }: Repository) =>
  location.type === 's3' ? `${location.endpoint}/${location.bucket}/${location.prefix}` : location.path
const idOf = (repository: Repository) => hash('sha256', addressOf(repository))
const fails = (repository: Repository, how: string) => addressOf(repository).includes(`error-${how}`)

/**
 * Keeps the descriptions and small files of backups below `root`, and no disk data. Addresses that contain `error-503`,
 * `error-nospace`, `error-foreign`, `error-busy` or `error-damaged` fail in that way. Simulated hosts need not share
 * `root`, so a repository that another host has created counts as empty.
 */
export function createSimBackupEngine({ root, stepMs = 0 }: { root: string; stepMs?: number }): BackupEngine {
  const exported = new Set<string>()
  const pathOf = (repository: Repository, name = '') => join(root, idOf(repository), name)

  /** Returns whether the repository exists. */
  const open = async (repository: Repository) => {
    if (fails(repository, '503')) throw failure('unreachable')
    if (fails(repository, 'foreign')) throw failure('foreign', 'it contains other files')
    const key = await readText(pathOf(repository, 'key'))
    if (key !== undefined && !key.includes(hash('sha256', repository.passphrase))) throw failure('wrong_passphrase')
    return key !== undefined
  }
  const write = async (repository: Repository, name: string, text: string) => {
    await makeDirectory(pathOf(repository), 0o700)
    await replaceFile(pathOf(repository, name), text)
  }
  /** The file `key` has a line with the hash of each passphrase. */
  const setKey = async (repository: Repository, passphrase: string, isValid: boolean) => {
    await open(repository)
    const keys = (await readText(pathOf(repository, 'key')))?.split('\n') ?? [hash('sha256', repository.passphrase)]
    const key = hash('sha256', passphrase)
    await write(repository, 'key', [...keys.filter(each => each !== key), ...(isValid ? [key] : [])].join('\n'))
  }
  const read = async (repository: Repository, name: string): Promise<SimBackup | undefined> => {
    const text = await readText(pathOf(repository, name))
    return text === undefined ? undefined : JSON.parse(text)
  }
  const readBackup = async (repository: Repository, id: string) =>
    /^[0-9a-f]{64}$/.test(id) ? await read(repository, `${id}.json`) : undefined
  const all = async (repository: Repository): Promise<SimBackup[]> => {
    await open(repository)
    const names = (await listNames(pathOf(repository))).filter(name => name.endsWith('.json'))
    const found: (SimBackup | undefined)[] = []
    while (names.length > 0)
      found.push(...(await Promise.all(names.splice(0, AT_ONCE).map(name => read(repository, name)))))
    return found.flatMap(each => each ?? []).sort((a, b) => a.backup.time.localeCompare(b.backup.time))
  }
  const find = async (repository: Repository, id: string) => {
    await open(repository)
    const found = await readBackup(repository, id)
    if (found === undefined) throw failure('no_backup')
    return found
  }
  const add = async (repository: Repository, described: Omit<StoredBackup, 'id'>, files: SimBackup['files']) => {
    if (fails(repository, 'nospace')) throw failure('full')
    const backup = { ...described, id: randomBytes(32).toString('hex') }
    await write(repository, `${backup.id}.json`, JSON.stringify({ backup, files }))
    return backup
  }
  const work = async (repository: Repository, operation: Operation, bytes?: number) => {
    await open(repository)
    if (fails(repository, 'busy')) throw failure('busy')
    const total = bytes ?? STEPS
    for (let step = 1; step <= STEPS; step++) {
      await delay(stepMs)
      operation.signal.throwIfAborted()
      operation.progress?.(Math.round((total * step) / STEPS), total, bytes === undefined ? 'steps' : 'bytes')
    }
  }

  return {
    probe: async repository => ({
      repositoryId: (await open(repository)) ? idOf(repository) : null,
      objectLock: repository.location.type === 's3',
    }),
    async init(repository) {
      if (!(await open(repository))) await write(repository, 'key', hash('sha256', repository.passphrase))
      return idOf(repository)
    },
    async usage(repository) {
      const usedBytes = (await all(repository)).reduce((sum, { backup }) => sum + backup.addedBytes, 0)
      if (repository.location.type === 's3') return { usedBytes, freeBytes: null, capacityBytes: null }
      const freeBytes = fails(repository, 'nospace') ? 0 : Math.max(0, CAPACITY_BYTES - usedBytes)
      return { usedBytes, freeBytes, capacityBytes: CAPACITY_BYTES }
    },
    addPassphrase: (repository, passphrase) => setKey(repository, passphrase, true),
    revokePassphrase: (repository, passphrase) => setKey(repository, passphrase, false),
    list: async repository => (await all(repository)).map(({ backup }) => backup),
    async backup(repository, request, operation) {
      const { subject, time, labels, disks, files } = request
      const hasParent = (await readBackup(repository, request.parentId ?? '')) !== undefined
      const incremental = hasParent && !request.audit && disks.every(isTracked)
      const readBytes = Math.round(disks.reduce((sum, disk) => sum + disk.sizeBytes, 0) * (incremental ? 0.01 : 0.3))
      await work(repository, operation, readBytes)
      await request.afterRead?.()
      const contents = { disks: disks.map(({ name, sizeBytes }) => ({ name, sizeBytes })), files: Object.keys(files) }
      const backup = await add(
        repository,
        { subject, time, labels, ...contents, addedBytes: Math.round(readBytes * 0.4) + 4096 },
        Object.fromEntries(Object.entries(files).map(([name, bytes]) => [name, bytes.toString('base64')])),
      )
      return { backup, readBytes, incremental, untrackedChunks: 0 }
    },
    async readFiles(repository, backupId) {
      const { files } = await find(repository, backupId)
      return Object.fromEntries(Object.entries(files).map(([name, text]) => [name, Buffer.from(text, 'base64')]))
    },
    async startExport(repository, { id, backupId }) {
      await find(repository, backupId)
      exported.add(id)
      return join(root, 'exports', id, 'nbd.sock')
    },
    exportProblems: async () => exportProblemsIn(''),
    stopExport: async id => void exported.delete(id),
    exports: async () => [...exported],
    async forget(repository, backupIds, operation) {
      await work(repository, operation)
      for (const id of backupIds) await remove(pathOf(repository, `${id}.json`))
    },
    prune: (repository, _options, operation) => work(repository, operation),
    async check(repository, _options, operation) {
      await work(repository, operation)
      const damagedPacks = fails(repository, 'damaged') ? [idOf(repository)] : []
      const backupIds = (await all(repository)).map(({ backup }) => backup.id)
      const damaged = backupIds.slice(0, damagedPacks.length)
      return {
        problems: damagedPacks.map(id => `The pack ${id.slice(0, 8)} is damaged.`),
        damagedPacks,
        backupIds,
        damagedBackups: damaged.map(id => ({ id, lost: 'data', reason: '16 MiB of its disks cannot be read.' })),
        hasUnusedData: false,
      }
    },
    readReplacements: async repository => void (await open(repository)),
    repair: (repository, _packs, operation) => work(repository, operation),
    async copy(repository, { to, backupIds }, operation) {
      await work(to, operation)
      const present = new Set((await all(to)).map(({ backup }) => `${backup.subject} ${backup.time}`))
      for (const { backup, files } of await all(repository)) {
        const isWanted = backupIds?.includes(backup.id) ?? true
        if (isWanted && !present.has(`${backup.subject} ${backup.time}`)) await add(to, backup, files)
      }
    },
    extendObjectLock: async repository => void (await open(repository)),
  }
}
