import { dirname, join } from 'node:path'
import type { Logger } from 'pino'
import type { Config } from '../../config.ts'
import { pemOf, publicKeysIn, type UpdateKeys, without } from '../../core/lib/signatures.ts'
import { readText, replaceFile } from '../../system/files/files.ts'

const WITHDRAWN = 'withdrawn.pub'

const keysIn = async (path: string) => publicKeysIn((await readText(path)) ?? '')

/**
 * The keys of the image, without those that it or any version before it on this host has withdrawn. The host remembers
 * them, so that a rollback or a downgrade does not bring a stolen key back.
 */
export async function loadUpdateKeys(
  { updateKeyFile, stateDir }: Pick<Config, 'updateKeyFile' | 'stateDir'>,
  log: Pick<Logger, 'warn'>,
): Promise<UpdateKeys> {
  const memory = join(stateDir, WITHDRAWN)
  const remembered = await keysIn(memory)
  const added = without(await keysIn(join(dirname(updateKeyFile), WITHDRAWN)), remembered)
  const withdrawn = [...remembered, ...added]
  if (added.length > 0) {
    // The next start tries again.
    await replaceFile(memory, pemOf(withdrawn)).catch((err: unknown) =>
      log.warn({ err }, 'the withdrawn update keys could not be stored'),
    )
  }
  return { trusted: without(await keysIn(updateKeyFile), withdrawn), withdrawn }
}
