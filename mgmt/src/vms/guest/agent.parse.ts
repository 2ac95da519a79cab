import { z } from 'zod'
import type { Guest } from './guest.schema.ts'

/**
 * Replies of the QEMU guest agent. Root in the guest can forge them: texts are truncated and lose control characters,
 * lists are truncated, and invalid values are ignored.
 */
export const printable = (value: string, most = 256): string => value.replace(/[\p{Cc}\p{Cf}]/gu, '').slice(0, most)
const text = (most?: number) => z.string().transform(value => printable(value, most))
const MOST = 64
const list = <T extends z.ZodType>(item: T) =>
  z.array(z.unknown()).transform((values): z.output<T>[] =>
    values.slice(0, MOST).flatMap(value => {
      const read = item.safeParse(value)
      return read.success ? [read.data] : []
    }),
  )
const Bytes = z.number().nonnegative().optional()

export const AgentInfo = z.object({ version: text() })
export const OsInfo = z.object({
  'pretty-name': text().optional(),
  name: text().optional(),
  id: text().optional(),
  'kernel-release': text().optional(),
})
export const HostNameReply = z.object({ 'host-name': text() })
export const TimeZone = z.object({ zone: text().optional() })
/** Nanoseconds. */
export const Time = z.number()
export const Interfaces = list(
  z.object({
    name: text(),
    'hardware-address': text(17).optional(),
    'ip-addresses': list(z.object({ 'ip-address': z.union([z.ipv4(), z.ipv6()]) })).optional(),
  }),
)
export const Users = list(z.object({ user: text(), 'login-time': z.number().optional() }))
export const FileSystems = list(
  z.object({ mountpoint: text(), type: text(), 'total-bytes': Bytes, 'used-bytes': Bytes }),
)

/** Not reachable from other machines: loopback, unspecified and link-local addresses. */
const isLocal = (address: string): boolean => /^(127\.|169\.254\.|0\.0\.0\.0$|::1?$|fe[89ab][0-9a-f]:)/i.test(address)

export const interfacesOf = (replies: z.output<typeof Interfaces>): Guest['interfaces'] =>
  replies
    .filter(each => each.name !== 'lo')
    .map(each => ({
      name: each.name,
      mac: each['hardware-address'] ?? null,
      addresses: (each['ip-addresses'] ?? []).map(one => one['ip-address']).filter(address => !isLocal(address)),
    }))

/** Seconds since 1970 at the end of the year 9999: the API cannot represent later dates. */
const LATEST = 253_402_300_799
export const usersOf = (replies: z.output<typeof Users>): Guest['users'] =>
  replies.map(({ user, 'login-time': at }) => ({
    name: user,
    since: at === undefined || at < 0 || at > LATEST ? null : new Date(at * 1000).toISOString(),
  }))

export const fileSystemsOf = (replies: z.output<typeof FileSystems>): Guest['fileSystems'] =>
  replies.map(each => ({
    mountPoint: each.mountpoint,
    type: each.type,
    totalBytes: each['total-bytes'] ?? null,
    usedBytes: each['used-bytes'] ?? null,
  }))

/** The result of a command, from `guest-exec-status`. */
export const ExecStatus = z.object({
  exited: z.boolean(),
  exitcode: z.number().optional(),
  'out-data': z.string().optional(),
  'err-data': z.string().optional(),
  'out-truncated': z.boolean().optional(),
  'err-truncated': z.boolean().optional(),
})
export const FreezeStatus = z.enum(['frozen', 'thawed'])
export const Pid = z.object({ pid: z.number() })
export const Handle = z.number()
export const Chunk = z.object({ 'buf-b64': z.string(), eof: z.boolean() })
export const Written = z.object({ count: z.number() })
