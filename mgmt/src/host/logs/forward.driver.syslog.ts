import { join } from 'node:path'
import { trusting } from '../../core/lib/certificates.ts'
import { readText, replaceFile } from '../../system/files/files.ts'
import { connectSyslog } from '../../system/network/syslog.ts'
import type { ForwardDriver } from './forward.driver.ts'
import { LogCursor } from './log.schema.ts'

/** The cursor is a file, because databases can be replicated to other hosts. */
export function createSyslogDriver({ stateDir }: { stateDir: string }): ForwardDriver {
  const file = (hostId: string) => join(stateDir, `forward-${hostId}.cursor`)
  return {
    connect: async ({ server, port, protocol = 'tls', ca }, signal) =>
      await connectSyslog({ server, port, protocol, trust: trusting(ca) }, signal),
    async readCursor(hostId) {
      const cursor = LogCursor.safeParse((await readText(file(hostId)))?.trim())
      return cursor.success ? cursor.data : undefined
    },
    writeCursor: async (hostId, cursor) => await replaceFile(file(hostId), `${cursor}\n`, 0o600),
  }
}
