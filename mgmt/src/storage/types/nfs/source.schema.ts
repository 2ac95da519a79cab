import { z } from 'zod'
import { deviceOf, parseExport, readExport } from './export.rules.ts'

const inBrackets = (server: string) => (server.includes(':') ? `[${server}]` : server)

const sourceBy = (parse: typeof parseExport) =>
  z
    .strictObject({
      type: z.literal('nfs'),
      server: z.string().max(300).meta({
        description: 'Name or address of the server, or the whole export as in `nas.example:/srv/vms`',
      }),
      path: z.string().max(1000).optional().meta({ description: 'Exported directory, unless `server` includes it' }),
      version: z
        .enum(['4', '3'])
        .optional()
        .meta({ description: 'NFS 4 by default. With 3, hosts do not see the locks of other hosts' }),
    })
    .check(context => {
      const { value } = context
      if (context.issues.length > 0) return
      const found = parse(value.server, value.path)
      if ('problem' in found)
        context.issues.push({ code: 'custom', message: found.problem, path: ['server'], input: value })
      else {
        const { server, port, path } = found
        context.value = { ...value, server: port === undefined ? server : `${inBrackets(server)}:${port}`, path }
      }
    })

/** A directory of an NFS server, used by all hosts. Stored in one form, however it was entered. */
export const NfsSource = sourceBy(parseExport)
/** The same in a request. */
export const NfsSourceInput = sourceBy(readExport)
export type NfsSource = z.infer<typeof NfsSource>

/** In the form that users know: `nas.example:/srv/vms`. */
export function exportName({ server, path }: NfsSource): string {
  const found = parseExport(server, path)
  return 'problem' in found ? server : deviceOf(found)
}
