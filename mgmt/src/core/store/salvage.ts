import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDamage, setAside } from './damage.ts'
import { openDatabase } from './database.ts'
import { STATE_MIGRATIONS } from './sqlite.migrations.ts'

/** The rest of the file is the history of changes, which only running watchers read. */
const TABLES = ['kv', 'lease', 'meta']
/** The tables begin on other pages once a store has been vacuumed. */
const LAYOUTS = ['vacuumed', 'new'] as const
const PAGE_BYTES = 4096
/** Where SQLite's header has the number of pages. Zero stands for the size of the file. */
const PAGE_COUNT = [28, 32] as const

const salvagedCopyOf = (path: string) => `${path}.salvaged`

function copyTables(from: string, to: string): boolean {
  const db = openDatabase(to, STATE_MIGRATIONS)
  try {
    db.prepare('ATTACH ? AS damaged').run(from)
    if (TABLES.some(table => db.pragma(`damaged.integrity_check(${table})`, { simple: true }) !== 'ok')) return false
    if (db.prepare("SELECT 1 FROM damaged.meta WHERE name = 'revision'").get() === undefined) return false
    for (const table of TABLES) db.exec(`INSERT OR REPLACE INTO ${table} SELECT * FROM damaged.${table}`)
    db.exec("UPDATE meta SET value = (SELECT value FROM meta WHERE name = 'revision') WHERE name = 'compacted'")
    return db.prepare('SELECT 1 FROM kv WHERE NOT json_valid(value)').get() === undefined
  } finally {
    db.close()
  }
}

/** Puts the result of a salvage in place, also after a crash. Does nothing without one. */
export function finishSalvage(path: string): void {
  if (!existsSync(salvagedCopyOf(path))) return
  setAside(path)
  renameSync(salvagedCopyOf(path), path)
}

function salvageAs(layout: (typeof LAYOUTS)[number], path: string): boolean {
  const scratch = `${path}.scratch`
  const [source, target] = [join(scratch, 'source'), join(scratch, 'target')]
  rmSync(scratch, { recursive: true, force: true })
  mkdirSync(scratch, { mode: 0o700 })
  try {
    const empty = openDatabase(target, STATE_MIGRATIONS)
    if (layout === 'vacuumed') empty.exec('VACUUM')
    empty.close()
    for (const end of ['', '-wal']) if (existsSync(`${path}${end}`)) copyFileSync(`${path}${end}`, `${source}${end}`)
    // The first page holds no records, only the header and the list of tables, so that of an empty store fits.
    const firstPage = readFileSync(target).subarray(0, PAGE_BYTES)
    writeFileSync(source, firstPage.fill(0, ...PAGE_COUNT), { flag: 'r+' })
    if (!copyTables(source, target)) return false
    renameSync(target, salvagedCopyOf(path))
  } catch (error) {
    if (isDamage(error)) return false
    throw error
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
  finishSalvage(path)
  return true
}

/** Rebuilds a damaged store if every record in it is intact. Otherwise it returns false, and changes nothing. */
export const salvageStore = (path: string): boolean => LAYOUTS.some(layout => salvageAs(layout, path))
