import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { STORE } from '../core/state/files.rules.ts'
import { checkSpace } from '../core/state/space.ts'
import { openDatabase } from '../core/store/database.ts'
import { makeDirectory, move, removeTree, setMode, sync, unfinished } from '../system/files/files.ts'

const copyIn = (stateDir: string) => join(stateDir, 'before-upgrade')

export const deleteCopy = (stateDir: string): Promise<void> => removeTree(copyIn(stateDir))

/** Copies the databases, for a return to a version that cannot read the converted ones. Replaces an earlier copy. */
export async function copyDatabases(stateDir: string): Promise<void> {
  const partial = unfinished(copyIn(stateDir))
  for (const directory of [partial, copyIn(stateDir)]) await removeTree(directory)
  try {
    await makeDirectory(partial, 0o700)
    for (const name of [STORE, 'host.db'].filter(each => existsSync(join(stateDir, each)))) {
      const [db, copy] = [openDatabase(join(stateDir, name), []), join(partial, name)]
      await db.backup(copy).finally(() => db.close())
      await setMode(copy, 0o600)
      await sync(copy)
    }
    // A full partition would fail the health check after the conversion.
    await checkSpace(stateDir)
    await move(partial, copyIn(stateDir))
  } catch (cause) {
    await removeTree(partial)
    throw new Error(`The databases cannot be copied: ${cause instanceof Error ? cause.message : cause}`, { cause })
  }
}
