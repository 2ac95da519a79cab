import { readFile, rename } from 'node:fs/promises'
import type { Logger } from 'pino'
import { z } from 'zod'
import { remove, replaceFile } from '../system/files/files.ts'
import type { AccountStore } from './account.ts'
import { HostName } from './auth.schema.ts'
import { PHC } from './phc.rules.ts'
import type { SessionStore } from './sessions.ts'
import { ADMINISTRATOR } from './user.rules.ts'

/** What the installer leaves for the first boot (written by `installer/seed.ts`). */
const Seed = z.strictObject({
  format: z.literal(1),
  hostName: HostName.nullable(),
  passwordHash: z.string().max(256).regex(PHC).nullable(),
})
type Seed = z.infer<typeof Seed>

async function read(path: string, log: Logger): Promise<Seed | undefined> {
  const text = await readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined
    throw error
  })
  if (text === undefined) return undefined
  try {
    return Seed.parse(JSON.parse(text))
  } catch {
    // Without a readable seed the host is set up with the code on its console.
    log.error({ path }, 'the installer seed is invalid and was set aside')
    await rename(path, `${path}.refused`)
    return undefined
  }
}

/**
 * Applies the installer's seed. The password is set before anyone can log in, and removed from the file at once, so
 * that a later boot cannot restore it over a newer one. The file is deleted when the host name is set too; an
 * interrupted boot repeats what was not finished.
 */
export async function installerSeed(path: string, log: Logger) {
  const seed = await read(path, log)
  return {
    /** Ends all sessions, as every change of the password does. */
    async applyPassword(
      accounts: Pick<AccountStore, 'setPasswordHash'>,
      sessions: Pick<SessionStore, 'endAllOf'>,
    ): Promise<void> {
      if (seed === undefined || seed.passwordHash === null) return
      await accounts.setPasswordHash(seed.passwordHash)
      sessions.endAllOf(ADMINISTRATOR)
      const rest: Seed = { ...seed, passwordHash: null }
      await replaceFile(path, JSON.stringify(rest), 0o600)
    },

    /** Call this once the hosts are known. */
    async finish(setHostName: (name: string) => Promise<void>): Promise<void> {
      if (seed === undefined) return
      if (seed.hostName !== null) await setHostName(seed.hostName)
      await remove(path)
    },
  }
}

export type InstallerSeed = Awaited<ReturnType<typeof installerSeed>>
