import { createPublicKey } from 'node:crypto'
import { existsSync, globSync, readFileSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import type { Logger } from 'pino'
import { damagedCopyOf, isDamage, isSoundDatabase, setAside } from '../store/damage.ts'
import { finishSalvage, salvageStore } from '../store/salvage.ts'
import { type DamagedFile, MEMBERSHIP, STATE_FILES, STORE, type StateFile } from './files.rules.ts'

/** A file that was replaced is reported for this long. */
const REPORTED_MS = 7 * 86_400_000

/** Throws unless the text has keys or certificates, and all of them are intact. */
const parsePem = (text: string) =>
  (text.match(/-----BEGIN [^-]*(KEY|CERTIFICATE)-----[^-]*(-----END [^-]*-----)?/g) ?? ['']).map(block =>
    createPublicKey(block),
  )

function parses(text: string, parse: (text: string) => unknown): boolean {
  try {
    parse(text)
    return true
  } catch {
    return false
  }
}

function isSound(path: string, format: StateFile['format']): boolean {
  if (format === 'sqlite') return isSoundDatabase(path)
  try {
    const text = readFileSync(path, 'utf8')
    return format instanceof RegExp ? format.test(text) : parses(text, format === 'json' ? JSON.parse : parsePem)
  } catch (error) {
    if (isDamage(error)) return false
    throw error
  }
}

const damagedWith = (wanted: StateFile['remedy'], directory: string) =>
  STATE_FILES.filter(({ remedy }) => remedy === wanted).flatMap(({ pattern, format, effect }) =>
    globSync(pattern, { cwd: directory }).flatMap(name =>
      isSound(join(directory, name), format) ? [] : { name, effect },
    ),
  )

function isStoreDamaged(directory: string): boolean {
  const path = join(directory, STORE)
  if (!existsSync(path)) return false
  // A first start that was interrupted leaves an empty store, but none of the databases that it opens later.
  const isNew = statSync(path).size === 0 && !existsSync(join(directory, 'metrics.db'))
  return !isNew && !isSoundDatabase(path)
}

/** Makes the state directory fit for a start. Throws when that would lose the only copy of the configuration. */
export function repairStateFiles(directory: string, log: Pick<Logger, 'error'>): void {
  const [store, membership] = [join(directory, STORE), join(directory, MEMBERSHIP)]
  const discard = (name: string) => {
    setAside(join(directory, name))
    log.error({ file: name }, 'a damaged file was set aside')
  }
  finishSalvage(store)
  if (isStoreDamaged(directory)) {
    if (salvageStore(store)) log.error({ file: STORE }, 'a damaged file was rebuilt with all of its records')
    // A member fills its store again from its copy of the cluster.
    else if (existsSync(membership) && isSound(membership, 'json')) discard(STORE)
    else throw new Error(`${store} is damaged`)
  }
  for (const { name } of damagedWith('discard', directory)) discard(name)
}

/** The files that are damaged now, and those that were replaced in the last days. */
export function damagedFiles(directory: string): DamagedFile[] {
  const isRecent = (name: string) => Math.abs(Date.now() - statSync(join(directory, name)).mtimeMs) < REPORTED_MS
  const replaced = STATE_FILES.flatMap(({ pattern, effect }) =>
    globSync(damagedCopyOf(pattern), { cwd: directory })
      .filter(isRecent)
      .map(copy => ({ name: copy.slice(0, copy.lastIndexOf('.')), effect, isReplaced: true })),
  )
  return [...damagedWith('keep', directory).map(each => ({ ...each, isReplaced: false })), ...replaced]
}

/** The damaged files that may keep the service from starting, and that only an administrator can give up. */
export const blockingFiles = (directory: string): string[] => [
  ...(isStoreDamaged(directory) ? [STORE] : []),
  ...damagedWith('keep', directory).flatMap(({ name }) => (name.startsWith('cluster-damaged/') ? [] : name)),
]

/** Lets the next start do without these files. */
export function discardFiles(directory: string, names: readonly string[]): void {
  for (const name of names) {
    // A host cannot be a member without its keys, and continues standalone when it cannot read its membership.
    if (name.startsWith('cluster/')) truncateSync(join(directory, MEMBERSHIP))
    else setAside(join(directory, name))
  }
}
