import { existsSync, writeFileSync } from 'node:fs'
import { type Migration, openDatabase as open, type SqlDatabase } from '../../core/store/database.ts'

/** Replaces `core/store/database.ts` (`replace.ts`): files have their name on the disk, and their content in memory. */
export * from '../../core/store/database.ts'

const contents = new Map<string, SqlDatabase>()

function contentOf(path: string, migrations: readonly Migration[]): SqlDatabase {
  const known = contents.get(path)
  if (known !== undefined && existsSync(path)) return known
  known?.close()
  // An empty file counts as damaged.
  writeFileSync(path, 'in memory')
  const made = open(':memory:', migrations)
  contents.set(path, made)
  return made
}

/** Each transaction is atomic, so that nothing has to be undone when a machine loses its power. */
export function openDatabase(path: string, migrations: readonly Migration[]): SqlDatabase {
  const content = contentOf(path, migrations)
  const statements: object[] = []
  const isClosed = () => {
    throw new TypeError('The database connection is not open')
  }
  return Object.assign(Object.create(content), {
    prepare(sql: string) {
      const statement = content.prepare(sql)
      statements.push(statement)
      return statement
    },
    close() {
      for (const each of statements) Object.assign(each, { run: isClosed, get: isClosed, all: isClosed })
    },
  })
}

/** Deletes the state of an earlier run. */
export function forgetDatabases(): void {
  for (const content of contents.values()) content.close()
  contents.clear()
}
