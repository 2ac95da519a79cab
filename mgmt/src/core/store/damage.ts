import { existsSync, renameSync, rmSync, statSync, utimesSync } from 'node:fs'
import { openDatabase } from './database.ts'

/** A full disk, or a lack of memory, says nothing about a file. */
export const isDamage = (error: unknown): boolean =>
  error instanceof Error &&
  'code' in error &&
  /^(EIO|SQLITE_(CORRUPT|NOTADB|ERROR|IOERR_(READ|CORRUPTFS)))/.test(String(error.code))

/** Checks all pages, because a damaged one would fail later, in the middle of an operation. An empty file is not sound. */
export function isSoundDatabase(path: string): boolean {
  if (!statSync(path, { throwIfNoEntry: false })?.size) return false
  try {
    const db = openDatabase(path, [])
    try {
      return db.pragma('quick_check(1)', { simple: true }) === 'ok'
    } finally {
      db.close()
    }
  } catch (error) {
    if (isDamage(error)) return false
    throw error
  }
}

export const damagedCopyOf = (path: string): string => `${path}.damaged`

/** Renames a damaged file, with its log if it is a database, and dates it to this moment. Idempotent. */
export function setAside(path: string): void {
  const copy = damagedCopyOf(path)
  if (existsSync(path)) {
    rmSync(`${copy}-wal`, { force: true })
    utimesSync(path, new Date(), new Date())
    renameSync(path, copy)
  }
  if (existsSync(`${path}-wal`)) renameSync(`${path}-wal`, `${copy}-wal`)
  rmSync(`${path}-shm`, { force: true })
}
